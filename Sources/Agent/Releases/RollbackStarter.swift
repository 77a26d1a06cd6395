import AgentAPI
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Planning
import Systems
import Timeouts

/// Begins an operator's rollback, once it has found that everything the earlier release needs is still there.
struct RollbackStarter: Sendable {
    let opener: ReleaseOpener
    let restorer: ReleaseRestorer

    private var updates: UpdateStarter { opener.updates }
    private var docker: Docker.Client { opener.context.docker }

    func start(_ request: RollbackRequest) async throws -> RollbackReply {
        var reply = RollbackReply()
        do {
            let history = try await opener.store.read(request.stack)
            let target = try history.target(request.target, withData: request.withData)
            let specs = try await restorer.vault.specs(replacedBy: history.keeper(of: target.number) ?? target)
            let services = try await docker.services(of: request.stack)
            reply.changes = try specs.changes(from: services, in: request.stack)
            reply.refusals = try await refusals(of: specs, request, over: services)
            guard reply.refusals.isEmpty, !request.isTrial else { return reply }
            reply.number = try await begin(request, restoring: specs)
        } catch let failure as Planning.Failure {
            reply.refusals.append(failure)
        }
        return reply
    }

    private func begin(_ request: RollbackRequest, restoring specs: ReleaseSpecs) async throws -> Int {
        if updates.store.stacks.contains(where: { $0.stack == request.stack && $0.hasPolicy }) {
            let units: [UpdateUnit] = try await updates.store.units().filter { $0.settings.stack == request.stack }
            try await updates.store.change { $0.noteRollback(to: specs, of: units, by: request.who) }
        }
        var release = Release(of: request.stack, by: ReleaseOrigin(.rollback, who: request.who), at: TaskClock.date)
        release.restores = request.target
        return try await opener.begin(release).release.number
    }

    private func refusals(of specs: ReleaseSpecs, _ request: RollbackRequest, over services: [Docker.Service])
        async throws -> [Planning.Failure]
    {
        let title = "release \(request.target) of \(request.stack)"
        let current = ReleaseSpecs(try await docker.specs(of: request.stack))
        var refusals: [Planning.Failure] = []
        if let route = Restoration(to: specs, over: current, isUndo: false).refusal(of: title) {
            refusals.append(route)
        }
        // The rollback of the data holds the services itself.
        if !request.withData, let swap = PendingSwap.all(among: services).first {
            let what = "\(title) cannot be restored until \(swap.title) has finished"
            refusals.append(Planning.Failure(.refused, what, next: swap.command))
        }
        async let images = missingImages(of: specs, over: current)
        async let parts = missingParts(of: specs, over: current)
        let files = try await restorer.restoreFiles(of: specs, over: current, in: request.stack, isTrial: true)
        let next = "put the earlier version into the stack's files, and run `trivet deploy \(request.stack)`"
        for lack in try await images + parts + files {
            refusals.append(Planning.Failure(.refused, "\(title) cannot be restored, because \(lack)", next: next))
        }
        return refusals
    }

    /// Describes the images that a host could not pull.
    private func missingImages(of specs: ReleaseSpecs, over current: ReleaseSpecs) async throws -> [String] {
        var missing: [String] = []
        for image in specs.images where !current.images.contains(image) {
            if opener.context.peers.all.isEmpty, try await docker.config(image: image) != nil { continue }
            if await updates.watch.has(ImageReference(image)) { continue }
            missing.append("its image \(ImageReference.short(image)) is no longer in its registry")
        }
        return missing
    }

    /// Describes the secrets, configs, networks and volumes that have been removed since.
    private func missingParts(of specs: ReleaseSpecs, over current: ReleaseSpecs) async throws -> [String] {
        var missing: [String] = []
        let lists: [(kind: String, wanted: [String], used: [String])] = [
            ("secret", specs.secrets, current.secrets), ("config", specs.configs, current.configs),
            ("network", specs.networks, current.networks),
        ]
        for (kind, wanted, used) in lists {
            for name in wanted where !used.contains(name) {
                do { let _: JSONValue = try await docker.get("/\(kind)s/\(name)") } catch let failure as Docker.Failure
                    where failure.code == .notFound
                { missing.append("its \(kind) \(name) has been removed") }
            }
        }
        let volumes: [String] = specs.volumes.filter { !current.volumes.contains($0) }
        guard !volumes.isEmpty else { return missing }
        let present: [String] = try await updates.agent.get(VolumesAPI.estate).volumes.map(\.name)
        return missing + volumes.filter { !present.contains($0) }.map { "its volume \($0) has been removed or renamed" }
    }
}
