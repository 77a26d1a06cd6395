import Estate
import FoundationEssentials
import Systems

@testable import Agent

/// Three simulated hosts, and the models of the engines that they share.
final class World: @unchecked Sendable {
    static let hostNames = ["ash", "birch", "cedar"]
    /// The interval at which the models react to changes, and at which the checks run.
    static let tick = Duration.milliseconds(250)
    private static let startDate = Date(timeIntervalSince1970: 1_800_000_000)
    static let rebalanceSeconds = 5

    /// A window that opens with the history, in any time zone.
    static var upgradeWindow: UpgradeWindow {
        let localSeconds = Int(startDate.timeIntervalSince1970) + LocalZone.offset(at: startDate)
        return UpgradeWindow(weekday: nil, minute: localSeconds % 86_400 / 60)
    }

    let scheduler: Scheduler
    let storage: StorageEngine
    /// Whether the estate has automatic upgrades and rebalancing.
    let hasMaintenance: Bool
    /// Holds the agents' files. It is in memory, because the agents call `fsync`.
    let directory = "/dev/shm/trivet-simulation-\(UUID().uuidString)"
    private(set) lazy var hosts = Self.hostNames.indices.map { SimulatedHost(number: $0, in: self) }
    private(set) lazy var network = NetworkModel(self)
    private(set) lazy var swarm = SwarmModel(self)
    private(set) lazy var ceph = CephModel(self)
    private(set) lazy var galera = GaleraModel(self)
    private(set) lazy var patroni = PatroniModel(self)
    /// The faults that wait for their ``Fault/Moment``.
    var waitingFaults: [Fault] = []
    /// The stack that gets a release, if the history has one.
    var shop: ShopModel?
    /// The time at which the last fault ends, as far as it is known yet.
    var faultsEnd = Duration.zero
    var areStartsSlow = false
    var journals: [Journal] = []
    private(set) var timeline = Timeline()
    /// The first check that has failed.
    private(set) var violation: String?
    private var lastID = 0

    init(seed: UInt64, storage: StorageEngine, hasMaintenance: Bool) {
        scheduler = Scheduler(seed: seed)
        self.storage = storage
        self.hasMaintenance = hasMaintenance
    }

    var now: Duration { scheduler.now }
    var date: Date { Self.startDate + now / .seconds(1) }

    func newID() -> Int {
        lastID += 1
        return lastID
    }

    func note(_ text: String, kind: Timeline.Kind = .engine) {
        timeline.entries.append(Timeline.Entry(time: now, kind: kind, text: text))
    }

    func fail(_ text: String) { violation = violation ?? text }

    func step() {
        scheduler.advance(by: Self.tick)
        if scheduler.isSpinning { fail("A task of an agent loops without a pause.") }
        swarm.step()
        shop?.step()
        galera.step()
        patroni.step()
        for host in hosts where host.runsEngines {
            host.mount.step()
            host.docker.step()
            host.router.step()
            host.resumeUnit.step()
        }
    }

    /// Ends the agents, and adds their journals to the timeline.
    func shutDown() {
        for host in hosts { host.powerOff() }
        Task {
            for journal in journals {
                for entry in (try? await journal.entries(limit: 1000).reversed()) ?? [] {
                    let time = Duration.seconds(entry.time.timeIntervalSince(Self.startDate))
                    let text = "\(entry.host) records: \(entry.what) \(entry.subject) \(entry.detail)"
                    timeline.entries.append(Timeline.Entry(time: time, kind: .agent, text: text))
                }
            }
        }
        scheduler.finish()
        try? FileManager.default.removeItem(atPath: directory)
    }
}
