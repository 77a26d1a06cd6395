/// A registry of images, by the OCI distribution API. Its answers are a stranger's.
package enum Registry {
    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case loginRefused
        /// - Parameter seconds: until it answers again; nil where it does not say.
        case limited(seconds: Int?)
        /// It has no such image, or shows it to others only.
        case missing
    }
}
