import AgentAPI
import Escaping
import Estate
import Planning
package import Systems
import Workspace

extension EstateRegistry {
    /// Removes tags, and those of their images that nothing else needs.
    package func remove(_ names: [String]) async throws -> RemovedImages {
        let estate = try workspace.estate()
        let tags = try names.map { try Self.tag(named: $0, in: estate) }
        if !dialogue.assumeYes {
            // A dry run refuses missing and used images before the operator is asked.
            say(try await requestRemoval(of: tags, isDryRun: true).summary)
            try dialogue.agree("Remove \(tags.joined(separator: ", ")) permanently?", otherwise: "nothing was removed")
        }
        return try await requestRemoval(of: tags, isDryRun: false)
    }

    /// Removes the images that no tag, service, update or rollback needs.
    package func prune(isDryRun: Bool) async throws -> RemovedImages {
        try await requestRemoval(of: [], isDryRun: isDryRun)
    }

    /// Returns `name:tag` without the registry.
    private static func tag(named name: String, in estate: Estate) throws -> String {
        guard !name.contains("@") else {
            throw Failure(
                .invalid,
                "`\(name)` names a digest instead of a tag",
                next: "use `name:tag`, or remove images that have no tag with `trivet image prune`"
            )
        }
        let image = try OwnImage(named: name, in: estate)
        return ImageReference(image.name).tag?.bytes(after: "/") ?? name
    }

    private func requestRemoval(of tags: [String], isDryRun: Bool) async throws -> RemovedImages {
        let estate = try workspace.estate()
        guard estate.registry != nil else { throw Failure.noRegistry }
        let request = ImageRemoval(tags: tags, uses: try composeUses(), isDryRun: isDryRun, who: dialogue.operatorName)
        let servers = estate.hosts.filter { RegistrySystem.runs(on: $0, of: estate) }.map(\.name)
        let outcome: ImageRemovalOutcome = try await connections.withAll(estate.hosts) { hosts in
            guard let host = servers.first(where: { hosts.reachable.contains($0) }) else {
                throw hosts.failures.first ?? Failure.noRegistry
            }
            if !isDryRun {
                try await lock(hosts, for: tags.isEmpty ? "trivet image prune" : "trivet image remove")
                say("cleaning up the registry on \(host)")
            }
            return try await hosts.ask(RegistryAPI.remove, request, of: [host], within: RegistryAPI.removalTimeout)
        }
        switch outcome {
        case .done(let removed): return removed
        case .failed(let failure): throw failure
        }
    }

    /// Returns the images that the Compose files name.
    private func composeUses() throws -> [ImageUse] {
        let checked = try workspace.check(secrets: nil)
        guard checked.faults.isEmpty else {
            throw Failure(.invalid, "the estate's files have errors, so their images are unknown", next: "trivet check")
        }
        var uses: [ImageUse] = []
        for stack in checked.stacks {
            for service in stack.services { uses.append(ImageUse(service.image, by: "the stack \(stack.name)")) }
        }
        return uses
    }
}
