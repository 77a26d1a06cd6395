/// Cloudflare's API, version 4.
package enum Cloudflare {}
