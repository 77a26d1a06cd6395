import Escaping

/// An image that Trivet builds from a service's `build` section. See docs/internals/files.md, "Building images".
package struct ServiceBuild: Codable, Sendable, Equatable {
    /// The start of every tag that Trivet derives from a build's input.
    package static let tagPrefix = "source-"
    /// The number of hexadecimal digits that follow.
    package static let fingerprintLength = 16

    /// The directory of the build context, relative to the estate's directory.
    package var context: String
    /// The Dockerfile's path relative to the estate's directory, or nil if the Compose file contains its text.
    package var dockerfile: String?
    package var inlineDockerfile: SealedText?
    package var arguments: [String: String] = [:]
    /// The contents for `RUN --mount=type=secret`, by ID. As in Docker, changing one does not cause a build.
    package var secrets: [String: SealedText] = [:]
    /// Further options for `docker build`.
    package var options: [String] = []
    /// The image in the estate's registry. Its tag is a hash of the context and of the settings above.
    package var image = ""
    /// The reason why the files could not be hashed. It stops only the plans that would deploy the stack.
    package var problem: Diagnosis?

    package struct Diagnosis: Codable, Sendable, Equatable { package var what, next: String }

    /// Whether an image's tag has the form that Trivet gives its own builds.
    package static func isBuilt(_ image: String) -> Bool {
        guard let fingerprint = image.bytes(after: ":\(tagPrefix)") else { return false }
        return fingerprint.utf8.count == fingerprintLength && fingerprint.allSatisfy(\.isHexDigit)
    }

    /// The context's directory as messages show it.
    package var contextName: String { context.isEmpty ? "." : context }
}
