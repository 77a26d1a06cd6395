import AgentAPI
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Puts the files and services of an earlier release back.
struct ReleaseRestorer: Sendable {
    let updates: UpdateStarter
    let vault: ReleaseVault

    private var context: AgentContext { updates.context }
    private var docker: Docker.Client { context.docker }

    /// Restores what a failed release has replaced, or what a rollback returns to. It is safe to repeat.
    ///
    /// - Returns: the full names of the services that it has written, and sentences about those that it has left.
    func restore(for release: Release, in history: ReleaseHistory, over seen: ReleaseTrial.Observation) async throws
        -> (written: [String], remarks: [String])
    {
        let services: [Docker.Service] = seen.services
        let isUndo: Bool = release.phase == .returning
        let keeper: Release = (isUndo ? nil : release.restores.flatMap(history.keeper)) ?? release
        var target = try await vault.specs(replacedBy: keeper)
        let current = ReleaseSpecs(try await docker.specs(of: release.stack))
        // An update changes one image, and has failed because of it.
        let serving: [String] = release.image == nil ? seen.servingServices : []
        let remarks: [String] = target.keepDatabases(of: current, serving: serving)
        let edited: [String] = history.releases.flatMap { $0.deployment?.editedVolumes ?? [] }
        let missing = try await restoreFiles(of: target, over: current, in: release.stack, edited: edited)
        if let first = missing.first, !isUndo { throw Planning.Failure(.refused, first) }
        let restoration = Restoration(to: target, over: current, isUndo: isUndo)
        // Removing comes first, so that the services free their ports and volumes.
        for name in restoration.removed { try await docker.remove(service: name) }
        // Swarm may be rolling a service back by itself, or may be waiting for a hold to end.
        let unsettled: [String] = services.filter { $0.hasFailedUpdate || $0.hasUpdateOverride }.map(\.spec.name)
        let written: [String] = Set(restoration.specs.map(\.serviceName) + unsettled).sorted()
        for old in written.compactMap({ target[$0] }) {
            try await write(restoration.restored(old), exists: current[old.serviceName] != nil, isUndo: isUndo)
        }
        return (written, remarks)
    }

    private func write(_ spec: JSONValue, exists: Bool, isUndo: Bool) async throws {
        let image: String = spec["TaskTemplate"]["ContainerSpec"]["Image"].text ?? ""
        let login: Docker.Login? = updates.store.logins[ImageReference(image).server]
        guard exists else { return try await docker.create(service: spec, login: login) }
        try await docker.change(service: spec.serviceName, login: login) { current in
            let proven: JSONValue = current["Labels"][Labels.provenTasks]
            current = spec
            UpdateOverride.hurry(&current)
            // The broken replica runs until its replacement does, and must get no visitors meanwhile.
            if isUndo, proven != .null { current["Labels"][Labels.provenTasks] = proven }
        }
    }

    /// Undoes the edits of mounted directories, and describes the volumes whose earlier files are missing.
    func restoreFiles(
        of target: ReleaseSpecs,
        over current: ReleaseSpecs,
        in stack: String,
        edited: [String] = [],
        isTrial: Bool = false
    ) async throws -> [String] {
        guard !target.revisions(over: current, edited: edited, others: []).isEmpty else { return [] }
        let others: [Docker.Service] = try await docker.services().filter { $0.stack != stack }
        let revisions = target.revisions(over: current, edited: edited, others: others)
        let request = FileRollback(revisions: revisions, isTrial: isTrial)
        var missing: [String] = try await Self.run(request)
        guard !updates.hasCeph else { return missing }
        let peers = context.peers.without(Set(context.suspects.current))
        for peer in peers.all {
            missing += try await peers.ask(peer, ReleasesAPI.rollBackFiles, request, within: .seconds(300)).get()
        }
        return missing.unique
    }

    static func run(_ request: FileRollback) async throws -> [String] {
        let result = try await Shell.check(request.command(), what: "the earlier files cannot be put back")
        return try JSONDecoder().decode([String].self, from: Data(result.output.utf8))
    }
}
