/// The namespace for image registries that implement the OCI distribution API. Their responses are untrusted.
package enum Registry {
    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case loginRefused
        /// The registry is rate-limiting requests. `seconds` is the time until the limit resets, if it is known.
        case limited(seconds: Int?)
        /// The registry does not have the image, or denies access to it.
        case missing
    }
}
