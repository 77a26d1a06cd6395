import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Finds out which images are needed, and whether anything is working on the registry's files.
struct RegistryProbe: RegistryHost {
    let context: AgentContext
    let volumes: VolumeFiles
    /// Whether the command that has locked the estate is the one that asked for the cleanup.
    var holdsEstateLock = false

    func isShared() throws -> Bool { try volumes.config().engine == .ceph }

    func server() throws -> String {
        if let server = context.settings.registry { return server }
        throw Planning.Failure(
            .refused,
            "the registry is not set up",
            host: context.settings.host,
            next: "trivet apply"
        )
    }

    func run(_ command: Command) async throws -> CommandResult { try await Shell.run(command) }

    func uses() async throws -> [ImageUse] {
        do {
            return try await localUses()
        } catch {
            if let found: [ImageUse] = await context.peers.first(RegistryAPI.uses) { return found }
            throw Planning.Failure(
                .unreachable,
                "no Swarm manager reports which images are in use, so nothing was removed",
                words: "\(error)",
                next: "trivet status"
            )
        }
    }

    func localUses() async throws -> [ImageUse] {
        var state = ImageUpdateState()
        if let stored = try await context.docker.numbered(labelled: Labels.updates).last {
            state = try StatusCoding.decoder().decode(ImageUpdateState.self, from: Data(stored.content))
        }
        let services = try await context.docker.services()
        let tasks = try await context.docker.tasks(filters: ["desired-state": ["running"]])
        var found: [ImageUse] = []
        func add(_ image: String?, _ user: String) { if let image { found.append(ImageUse(image, by: user)) } }
        for service in services {
            let name = service.spec.name
            add(service.spec.taskTemplate?.containerSpec?.image, "the service \(name)")
            add(service.previousSpec?.taskTemplate?.containerSpec?.image, "a rollback of \(name)")
            // After several unfinished updates, a task can be older than both specs.
            for task in tasks where task.service == service.id { add(task.image, "the service \(name)") }
        }
        for history in try await context.docker.releaseHistories() {
            for kept in history.keptImages { add(kept.image, "release \(kept.release) of \(history.stack)") }
        }
        for (name, offer) in state.offers { add(offer.image, "a pending update of \(name)") }
        for (name, update) in state.runs {
            for image in [update.before, update.offer.from] { add(image, "a rollback of \(name)") }
            for image in [update.image, update.offer.image] { add(image, "the last update of \(name)") }
        }
        return found
    }

    func waitUntilIdle() async throws {
        if !holdsEstateLock, ApplyLock.holder != nil {
            throw Self.busy("a command is changing the estate", on: context.settings.host)
        }
        if let work = try await localActivity().first { throw Self.busy(work, on: context.settings.host) }
        guard try isShared() else { return }
        let peers = Peers(all: context.peers.all, http: context.peers.http, deadline: .seconds(70))
        for reply in await peers.ask(RegistryAPI.activity) {
            switch reply.answer {
            case .success(let activity):
                if let work = activity.first { throw Self.busy(work, on: reply.peer.name) }
            case .failure(let failure):
                throw Planning.Failure(
                    .unreachable,
                    "cannot tell whether the host is receiving an image, so nothing was removed",
                    host: reply.peer.name,
                    words: failure.description,
                    next: "run the same command again when `trivet status` shows that all hosts are up"
                )
            }
        }
    }

    func localActivity() async throws -> [String] {
        let backups = BackupRunner(host: context.settings.host, settings: { nil }, volumes: volumes)
        for record in await backups.records() where record.isRunning {
            if case .save(let item) = record.job, item.kind == .registry { return ["the registry is being backed up"] }
        }
        let command = RegistryCleanup.activity(of: try server())
        return try await Shell.check(command, what: "cannot list the registry's connections").lines
    }

    private static func busy(_ work: String, on host: String) -> Planning.Failure {
        Planning.Failure(
            .locked,
            "\(work), so nothing was removed",
            host: host,
            next: "wait until that has finished, then run the same command again"
        )
    }
}
