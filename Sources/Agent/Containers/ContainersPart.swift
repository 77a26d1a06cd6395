import Engines
import Estate
import Logging
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// Looks after assumptions of Compose files that Swarm breaks: that a service keeps its address, that it keeps its
/// anonymous volumes, and that a volume's name means the same files everywhere.
struct ContainersPart: AgentPart, CancellableService {
    /// How long after an event the DNS may still change. Docker drops a dead host's addresses without another event.
    private static let settlingTime = Duration.seconds(90)

    let system = SystemName("stack-containers")
    private let context: AgentContext
    private let files: VolumeFiles
    /// The containers on this host at the last listing.
    private let containers = ObservableValue<[Docker.Container]>([])

    init(_ context: AgentContext) {
        self.context = context
        files = VolumeFiles(runner: VolumeRunner(), configPath: context.paths.volumeConfig)
    }

    var services: [any Service] { [self] }

    func health() async -> SystemHealth? {
        let host = context.settings.host
        let anonymous = AnonymousVolumes(containers: containers.value, host: host)
        let misplaced = misplacedVolumes
        let problems: [String] = misplaced.map { $0.problem(on: host) } + anonymous.problems
        let notes = anonymous.notes
        guard !notes.isEmpty || !problems.isEmpty else { return nil }
        let rescues = misplaced.map { $0.rescue(on: host) }.joined(separator: "\n\(MisplacedVolume.indent)")
        return SystemHealth(problems: problems, notes: notes, next: misplaced.isEmpty ? nil : rescues)
    }

    func metrics(_ page: inout MetricsPage) async {
        page.family("trivet_volume_misplaced", "gauge", "1 if containers use a local volume instead of Trivet's.")
        for volume in misplacedVolumes { page.sample([("volume", volume.name)], 1) }
    }

    /// The running containers of stacks on this host.
    private var running: [Docker.Container] {
        containers.value.filter { $0.state == .running && $0.labels?[Labels.stack] != nil }
    }

    private var misplacedVolumes: [MisplacedVolume] {
        guard let config = try? files.config() else { return [] }
        return MisplacedVolume.all(among: containers.value, config: config)
    }

    func work() async {
        var reloader = ProxyReloader(context)
        var listed: TaskClock.Instant?
        var lastPass = TaskClock.now
        while (try? await SharedTimer.wait()) != nil {
            let now = TaskClock.now
            let event = context.table.lastActivity.value
            let isSettling: Bool = event.duration(to: now) < Self.settlingTime
            guard isSettling || lastPass.duration(to: now) > Duration.seconds(30) else { continue }
            lastPass = now
            if event != listed || !isSettling {
                // The host's status already reports a Docker that does not respond.
                guard let all = try? await context.table.containers() else { continue }
                containers.put(all)
                listed = event
            }
            await reloader.pass(running.filter { $0.labels?[Labels.proxyReload] != "off" })
        }
    }
}
