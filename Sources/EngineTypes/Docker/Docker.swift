/// The namespace for the Docker Engine API, which Trivet calls over the host's Docker socket.
package enum Docker {}
