/// The namespace for image registries that implement the OCI distribution API. Their responses are untrusted.
package enum Registry {
    /// The metadata of a published image.
    package struct Image: Sendable {
        package var config: Docker.ImageConfig
        /// The time of the build, in RFC 3339 format.
        package var created: String?
        /// The digests of the manifests for amd64 and arm64. It is empty for an image without an index.
        package var manifests: [String]

        package init(config: Docker.ImageConfig, created: String?, manifests: [String]) {
            self.config = config
            self.created = created
            self.manifests = manifests
        }
    }

    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case loginRefused
        /// The registry is rate-limiting requests. `seconds` is the time until the limit resets, if it is known.
        case limited(seconds: Int?)
        /// The registry does not have the image, or denies access to it.
        case missing
    }
}
