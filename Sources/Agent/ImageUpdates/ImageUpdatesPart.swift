import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import NIOCore
import Planning
import ServiceLifecycle
import Systems

/// The part of the agent that finds and deploys new images for the estate's services.
struct ImageUpdatesPart: AgentPart {
    let system = ImageUpdatesSystem.name
    let peerPostPaths: Set<String> = [
        ImageUpdatesAPI.fetch.path, ImageUpdatesAPI.imagePushed.path, ImageUpdatesAPI.hookCalled.path,
        TokensAPI.release.path,
    ]
    let store: UpdateStore
    let controller: UpdateController
    private let releases: TokenHandlers

    init(_ context: AgentContext, volumes: VolumeFiles) {
        let registry = context.settings.registry
        store = UpdateStore(docker: context.docker, registry: registry, directory: context.paths.stackSettings)
        let fetcher = ImageFetcher(
            docker: Docker.Client(http: context.http, socket: context.paths.docker, deadline: ImageFetcher.timeout)
                .whileProgressing,
            peers: context.peers,
            store: store,
            pruner: ImagePruner(docker: context.docker, peers: context.peers, journal: context.journal),
            registry: registry
        )
        controller = UpdateController(
            starter: UpdateStarter(
                context: context,
                store: store,
                watch: RegistryPoller(store: store, own: registry) { await fetcher.facts(of: $0) },
                fetcher: fetcher,

                volumes: volumes,
                agent: context.agent
            )
        )
        releases = TokenHandlers(controller: controller)
    }

    var services: [any Service] { [controller] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        controller.starter.fetcher.add(to: router)

        releases.addRoutes(to: router)
        router.serve(ImageUpdatesAPI.settings) { _ in store.stacks }
        router.serve(ImageUpdatesAPI.list) { _ in try await statuses() }
        router.serve(ImageUpdatesAPI.check) { call in
            let withFixed: Bool = call.query("fixed") == "true"
            try await check(call.query("name"), withFixed: withFixed, acceptsRecent: call.query("recent") == "true")
            return try await statuses(withFixed: withFixed)
        }
        router.serve(ImageUpdatesAPI.request) { call in
            let request = try await call.body()
            try await perform(request)
            return try await statuses()
        }
        router.accept(ImageUpdatesAPI.imagePushed) { _ in controller.pushed.raise() }
        router.accept(ImageUpdatesAPI.hookCalled) { _ in controller.called.raise() }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) {
        releases.addConsoleRoutes(to: router)
        router.serve(ImageUpdatesAPI.hook) { call in
            let hooks = HostFile.text(ImageUpdatesSystem.token).map(EdgeSystem.hooks)
            let isAsked = { (path: String?) in Digest.sha256("/v1\(path ?? "")") == Digest.sha256(call.request.uri.path)
            }
            guard isAsked(hooks?.registry) || isAsked(hooks?.outside) else {
                throw AgentResponses.Refusal(.notFound, "there is no such hook\n", isPlainText: true)
            }
            let isPush = isAsked(hooks?.registry)
            (isPush ? controller.pushed : controller.called).raise()
            await controller.starter.context.peers.tell(
                isPush ? ImageUpdatesAPI.imagePushed : ImageUpdatesAPI.hookCalled,
                NoContent()
            )
            return "ok\n"
        }
    }

    /// - Parameter acceptsRecent: whether to rely on the polling and on the last minute's results. A rejected login is
    ///   then not tried again.
    private func check(_ name: String?, withFixed: Bool, acceptsRecent: Bool) async throws {
        if !acceptsRecent { try await store.change { $0.refusedLogins = [:] } }
        var all: [UpdateUnit] = try await store.units()
        if withFixed { all += try await store.fixedUnits() }
        let units = all.filter { (unit: UpdateUnit) -> Bool in
            guard let name else { return true }
            return unit.settings.stack == name || unit.services.contains { $0.spec.name == name }
        }
        let watch: RegistryPoller = controller.starter.watch
        let age: Duration = acceptsRecent ? .seconds(60) : .zero
        let due: [UpdateUnit] = units.filter { !$0.isFixed && !(acceptsRecent && $0.isPolled) }
        await watch.look(at: due, olderThan: age)
        if !due.isEmpty { controller.offered.raise() }
        await watch.listTags(of: units, olderThan: age)
    }

    /// - Parameter withFixed: whether to include the units that cannot be updated, but have newer tags, a failed
    ///   check of their tags, or a deployment to roll back.
    private func statuses(withFixed: Bool = true) async throws -> [UpdateStatus] {
        // The estate's status takes seconds, in which an update may begin. The record of updates is therefore read after
        // the services, because a new image without its record would look like a finished update.
        var choice = try await controller.starter.choice()
        var units = try await store.units()
        if withFixed { units += try await store.fixedUnits() }
        choice.memory = try await store.read()
        let watch = controller.starter.watch
        let progress = await store.progress
        var statuses: [UpdateStatus] = []
        for unit in units {
            let problem = await watch.problem(of: unit)
            var status = UpdateStatus(unit, choice, problem: problem, progress: progress[unit.name])
            status = await watch.addingTags(of: unit, to: status)
            let hasTagNews: Bool = status.higherTag != nil || status.state == .unchecked
            if !unit.isFixed || status.last != nil || hasTagNews { statuses.append(status) }
        }
        return statuses
    }

    private func perform(_ request: ImageUpdateRequest) async throws {
        let context = controller.starter.context
        let changed = AgentResponses.Refusal(
            .notFound,
            "\(request.unit) has changed in the meantime; check `trivet update`"
        )
        var units = try await store.units()
        if request.verb == .back { units += try await store.fixedUnits() }
        guard let unit = units.first(where: { $0.name == request.unit }) else { throw changed }
        if request.verb == .now, unit.lead.tasks?.desired == 0 {
            throw AgentResponses.Refusal(
                .conflict,
                "\(unit.name) has no tasks to verify an update with; resume it first"
            )
        }

        try await store.change { memory in
            guard memory.obey(request, for: unit) else { throw changed }
        }
        await context.journal.note(
            who: request.who,
            what: "trivet update \(request.verb == .now ? "--" : "")\(request.verb)",
            subject: unit.name,
            detail: request.image
        )
        controller.offered.raise()
        store.begun.raise()
    }
}
