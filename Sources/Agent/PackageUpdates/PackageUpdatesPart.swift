import AgentAPI
import FoundationEssentials
import Hummingbird
import Planning
import Platform
import ServiceLifecycle
import Systems

/// Reports pending Debian updates, and installs them during the estate's upgrade window.
struct PackageUpdatesPart: AgentPart {
    let system = BaseSystem.name
    let services: [any Service]
    let peerPostPaths: Set<String>
    let news: ObservableValue<PackageUpdates?>
    private let nodes: NodeDrainController

    init(_ context: AgentContext, leaveDatabase: @escaping @Sendable () async -> Void) {
        nodes = NodeDrainController(docker: context.docker)
        let watch = PackageUpdateWatch(path: context.paths.updates)
        news = watch.news
        // Accept drain requests from peers only if automatic upgrades are configured, because nothing else needs them.
        peerPostPaths = context.settings.upgradeWindow == nil ? [] : [PackageUpdatesAPI.node.path]
        services = [
            watch,
            AutomaticUpgrader(
                settings: context.settings,
                status: { try? await context.agent.get(StatusAPI.estate) },
                nodes: nodes,
                peers: context.peers,
                leaveDatabase: leaveDatabase,
                journal: context.journal
            ),
        ]
    }

    func addRoutes(to router: Router<BasicRequestContext>) { nodes.add(to: router) }

    func metrics(_ page: inout MetricsPage) async {
        guard let updates = news.value else { return }
        page.family("trivet_updates_waiting", "gauge", "Debian packages with a pending update.")
        page.sample([("security", "true")], updates.security.count)
        page.sample([("security", "false")], updates.packages.count - updates.security.count)
        page.family("trivet_reboot_required", "gauge", "1 if the host needs a reboot to finish an update.")
        page.sample([], updates.needsReboot ? 1 : 0)
    }
}
