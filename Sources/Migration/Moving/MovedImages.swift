import Escaping
import Planning

/// Copies the images that exist only on the old server into the estate's registry.
struct MovedImages: Sendable {
    let context: MoveContext

    func fetchAll() async throws {
        for (name, id) in context.request.plan.images.sorted(by: { $0.key < $1.key }) {
            try await context.step("\(name): copied") { try await fetch(id, as: name) }
        }
    }

    private func fetch(_ id: String, as name: String) async throws {
        guard try await !docker("manifest", "inspect", name).succeeded else { return }
        if try await !docker("tag", id, name).succeeded { try await load(id, as: name) }
        try await context.check(Command("docker", ["push", "-q", name], timeout: 86_400), "pushing \(name) failed")
    }

    /// Loads an image from the old server. An image that is saved by its ID has no tags. Any tag that it brings could
    /// replace one of this host's images, and is therefore reverted.
    private func load(_ id: String, as name: String) async throws {
        let server = context.request.server
        let listing = Command("docker", ["images", "--no-trunc", "--format", "{{.Repository}}:{{.Tag}} {{.ID}}"])
        let known = try await context.check(listing, "listing the host's images failed").lines
        let save = context.command(Command("docker", ["save", id]), on: .oldServer)
        let result = try await context.run(MoveContext.pipeline([save, Command("docker", ["load", "-q"])]))
        let tags = result.lines.compactMap { $0.bytes(after: "Loaded image: ") }
        for tag in tags {
            if let previous = known.first(where: { $0.hasBytePrefix("\(tag) ") })?.bytes(after: " ") {
                _ = try? await docker("tag", previous, tag)
            } else {
                _ = try? await docker("rmi", "-f", tag)
            }
        }
        guard tags.isEmpty else {
            throw Failure(
                .refused,
                "\(server) has sent other images than \(id)",
                next: "find out whether that server is compromised"
            )
        }
        guard result.succeeded, let loaded = result.lines.last?.bytes(after: "Loaded image ID: ") else {
            throw Failure(
                .failed,
                "copying the image \(id) from \(server) failed",
                words: Failure.tail(result.errors),
                next: "fix the error, then \(MoveContext.again)"
            )
        }
        try await context.check(Command("docker", ["tag", loaded, name]), "tagging \(name) failed")
    }

    private func docker(_ arguments: String...) async throws -> CommandResult {
        try await context.run(Command("docker", arguments))
    }
}
