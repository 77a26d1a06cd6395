import Estate
import FoundationEssentials
package import Hosts
import Planning

/// Pulls images that a host lacks, and replies with those that it could not get. Each event counts the finished ones.
package struct ImagePulls: HostJob {
    package static let name = "image-pulls"
    private static let directory = "/run/trivet/image-pulls"

    let images: [String]
    /// Docker's `config.json` with the logins of the estate's registries.
    let logins: String

    package func run(in job: HostJobContext<Int>) async throws -> [String] {
        try HostFile.makeDirectory(Self.directory, mode: 0o700)
        defer { try? FileManager.default.removeItem(atPath: Self.directory) }
        try HostFile.write("\(Self.directory)/config.json", Array(logins.utf8), mode: "0600")
        return try await job.whileAttended {
            var missing: [String] = []
            for (index, image) in images.enumerated() {
                job.report(index)
                if try await !pull(image) { missing.append(image) }
            }
            return missing
        }
    }

    /// An image without a digest was built or loaded on its host. A registry may have another under the same name.
    private func pull(_ image: String) async throws -> Bool {
        if try await Shell.run(Command("docker", ["image", "inspect", "--format", "", "--", image])).succeeded {
            return true
        }
        guard ImageReference(image).digest != nil else { return false }
        let pull = Command("docker", ["--config", Self.directory, "pull", "--quiet", "--", image])
        return try await Shell.follow(pull) { _ in } == 0
    }
}
