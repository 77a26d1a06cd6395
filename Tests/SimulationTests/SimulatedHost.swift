import Systems

/// One server with its agent and its share of each engine.
final class SimulatedHost: @unchecked Sendable {
    enum Power { case on, off, frozen }

    unowned let world: World
    let number: Int
    let name: String
    let address: String
    private(set) lazy var docker = DockerModel(self)
    private(set) lazy var mount = CephMount(self)
    private(set) lazy var member = GaleraMember(self)
    private(set) lazy var router = RouterModel(self)
    private(set) lazy var resumeUnit = ResumeUnitModel(self)
    private(set) lazy var packages = PackageModel(self)
    var firewall = FirewallModel()
    /// Whether the agent's requests and their responses can be lost, late or repeated.
    var isUnreliable = false
    private(set) var agent: AgentProcess?
    private(set) var power = Power.off
    private(set) var bootID = 0
    private(set) var bootedAt = Duration.zero
    /// The uptime at which Docker, Ceph and the router started, or nil if they have not started yet.
    private(set) var enginesStarted: Duration?
    private var savedFiles = AgentFiles.Saved()
    private var delayedByFreeze: [() -> Void] = []

    init(number: Int, in world: World) {
        self.world = world
        self.number = number
        name = World.hostNames[number]
        address = "10.0.0.\(number + 1)"
    }

    var others: [SimulatedHost] { world.hosts.filter { $0 !== self } }
    var uptime: Duration { world.now - bootedAt }
    var runsEngines: Bool { power == .on && enginesStarted != nil }
    var asPeer: AgentSettings.Peer { AgentSettings.Peer(name: name, address: address) }

    /// Schedules work on this host. A freeze delays it, and a power cut drops it.
    func after(milliseconds range: ClosedRange<Int>, _ action: @escaping () -> Void) {
        world.scheduler.after(milliseconds: range) { [self, bootID] in
            if bootID == self.bootID { whenRunning(action) }
        }
    }

    func whenRunning(_ action: @escaping () -> Void) {
        switch power {
        case .on: action()
        case .frozen: delayedByFreeze.append(action)
        case .off: break
        }
    }

    func powerOn(bootMilliseconds: ClosedRange<Int> = 1000...8000) {
        guard power == .off else { return }
        power = .on
        bootID = world.newID()
        bootedAt = world.now
        packages.didBoot()
        after(milliseconds: bootMilliseconds) { self.startAgent() }
        after(milliseconds: bootMilliseconds) {
            self.enginesStarted = self.uptime
            self.mount.start()
            self.resumeUnit.restart()
        }
    }

    func powerOff() {
        power = .off
        killAgent()
        savedFiles.hasStaleLocks = false
        enginesStarted = nil
        delayedByFreeze = []
        firewall = FirewallModel()
        world.patroni.members[number].fenced = []
        docker = DockerModel(self)
        router = RouterModel(self)
        mount.stop()
        member.kill(leaving: .stopped)
    }

    func freeze() { if power == .on { power = .frozen } }

    func thaw() {
        guard power == .frozen else { return }
        power = .on
        for action in delayedByFreeze { after(milliseconds: 0...5, action) }
        delayedByFreeze = []
    }

    func startAgent() {
        guard agent == nil else { return }
        do {
            agent = AgentProcess(on: self, files: try AgentFiles(for: self, restoring: savedFiles))
            agent?.start()
        } catch {
            world.fail("The simulation cannot write the agent's files: \(error)")
        }
    }

    func killAgent() {
        guard let agent = agent.take() else { return }
        savedFiles = agent.files.saved
        agent.kill()
    }
}
