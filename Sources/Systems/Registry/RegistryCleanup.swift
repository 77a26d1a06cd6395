import Escaping
import Estate
package import Planning

/// The operations that a ``RegistryCleanup`` needs from the host on which it runs.
package protocol RegistryHost: Sendable {
    func run(_ command: Command) async throws -> CommandResult
    /// Returns the images that services, updates and rollbacks need. Throws if they are unknown.
    func uses() async throws -> [ImageUse]
    /// Returns once every instance of the registry has finished the requests that it had begun. Throws if that is
    /// unknown, or if other work on the registry's files is in progress.
    func waitUntilIdle() async throws
}

/// Removes images from the estate's registry while it keeps serving. See docs/internals/files.md, "Removing images".
package struct RegistryCleanup: Sendable {
    /// A file that exists only on the hosts that run the registry.
    package static let settingsPath = "\(RegistrySystem.directory)/config.yml"
    private static let file = ShellFile(PackageResources.cleanup_sh)
    private static let shell = ["bash", "-euo", "pipefail"]

    private let server: String
    private let root: String
    private let host: any RegistryHost

    package init(server: String, root: String, host: any RegistryHost) {
        self.server = server
        self.root = root
        self.host = host
    }

    package static func directory(isShared: Bool) -> String { isShared ? SharedRegistry.root : RegistryCopy.old }

    /// Returns a command that prints what keeps this host's registry busy, or nothing as soon as it is idle. It waits
    /// for longer than the 30 seconds for which BuildKit keeps an unused connection open.
    package static func activity(of server: String) -> Command {
        file.call("activity", [server.bytes(after: ":") ?? "443", "45"], shell: shell)
    }

    /// Carries out the request, or throws and leaves all images in place.
    ///
    /// - Parameter now: the current time in Unix seconds.
    package func perform(_ request: ImageRemoval, now: Int) async throws -> RemovedImages {
        if !request.isDryRun {
            try await host.waitUntilIdle()
            // An interrupted cleanup may have left files aside.
            try await call("put_back")
        }
        let garbage = try await survey(request, removing: request.tags, now: now)
        try checkTags(of: garbage)
        let entries = garbage.entries
        if !request.isDryRun, !entries.isEmpty { try await delete(entries, for: request, now: now) }
        var result = RemovedImages(tags: [], images: [], bytes: 0, isDryRun: request.isDryRun)
        for entry in entries.sorted(by: { $0.path < $1.path }) {
            result.bytes += entry.size
            if entry.role == .tag, let tag = entry.tag { result.tags.append("\(server)/\(tag)") }
            if entry.role == .manifestLink, let name = entry.repository, let digest = entry.digest {
                result.images.append("\(server)/\(name)@sha256:\(digest)")
            }
        }
        return result
    }

    /// Hides the files from later pushes, and deletes them if no earlier push has come to depend on them.
    private func delete(_ entries: [RegistryFiles.Entry], for request: ImageRemoval, now: Int) async throws {
        // Links sort before blobs, so that an interruption leaves no tag without its image.
        let paths = entries.map { "\($0.path)\n" }.sorted(by: >).joined()
        // A removed tag's history may name an image that stays.
        let digests = entries.filter { $0.role != .tagHistory }.compactMap(\.digest)
        do {
            try await call("set_aside", input: paths)
            try await host.waitUntilIdle()
            guard try await survey(request, removing: [], now: now).needed.isDisjoint(with: digests) else {
                throw Failure(
                    .locked,
                    "an image came into use during the cleanup, so nothing was removed",
                    next: "run the same command again"
                )
            }
        } catch {
            try await call("put_back")
            throw error
        }
        try await call("delete", input: paths)
    }

    private func survey(_ request: ImageRemoval, removing tags: [String], now: Int) async throws -> RegistryGarbage {
        let files = try RegistryFiles(listing: try await call("list"))
        let uses = try await host.uses() + request.uses
        return RegistryGarbage(files: files, uses: uses, removedTags: Set(tags), isManual: request.who != nil, now: now)
    }

    /// Throws if a tag to remove does not exist or is in use.
    private func checkTags(of garbage: RegistryGarbage) throws {
        let missing = garbage.removedTags.subtracting(garbage.files.entries.compactMap(\.tag)).sorted()
        guard missing.isEmpty else {
            let names = missing.joined(separator: ", ")
            throw Failure(.invalid, "the registry does not have \(names)", next: "trivet image list")
        }
        var conflicts: Set<String> = []
        for tag in garbage.removedTags {
            let pinned = "\(server)/\(tag.bytes(before: ":"))@sha256:\(garbage.files.tags[tag] ?? "")"
            for use in garbage.uses where use.image == pinned || ImageReference(use.image).tag == "\(server)/\(tag)" {
                conflicts.insert("\(tag) is needed by \(use.user)")
            }
        }
        guard !conflicts.isEmpty else { return }
        throw Failure(
            .refused,
            "an image is in use, so nothing was removed",
            words: conflicts.sorted().joined(separator: "\n"),
            next: "deploy another image or remove the service. Its previous image is kept until its next update"
        )
    }

    @discardableResult
    private func call(_ function: String, input: String? = nil) async throws -> String {
        let command = Self.file.call("within", [root, function], shell: Self.shell, input: input, timeout: 300)
        let result = try await host.run(command.whileProgressing)
        guard result.succeeded else {
            throw Failure(
                .failed,
                "the registry's files in \(root) could not be cleaned up",
                words: Failure.tail(result.errors),
                next: "check the storage with `trivet status`, then run the same command again"
            )
        }
        return result.output
    }
}
