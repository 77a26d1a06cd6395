import Console
import Estate
import FoundationEssentials
import Planning
import Platform
import Systems

/// Measures plan and status for a simulated estate of 100 hosts and 5,000 containers.
/// Only the network is simulated. Parsing, rendering, comparing and encoding use the real code.
@main
enum Growth {
    static let hosts = 100
    static let stacks = 50
    static let servicesPerStack = 20
    static let replicas = 5

    static func main() throws {
        let clock = ContinuousClock()
        var steps = 0
        let planning = try clock.measure { steps = try plan() }
        guard steps == 0 else { throw Failure(.failed, "the plan for an up-to-date estate has \(steps) changes") }
        var containers = 0
        let status = try clock.measure { containers = try judge() }
        print("hosts \(hosts), services \(stacks * servicesPerStack), containers \(containers)")
        print("plan \(milliseconds(planning)) ms (target 2000)")
        print("status \(milliseconds(status)) ms (target 2000)")
        for (hosts, services) in [(3, 12), (9, 1000)] {
            let all = Simulated.containers(hosts: hosts, stacks: 1, services: services, replicas: replicas)
            let status = Simulated.status(hosts, all, replicas: replicas)
            let snapshot = Snapshot(status: status, containers: all, events: [], alerts: nil)
            var size = 0
            let time = clock.measure { size = snapshot.firstPage.utf8.count }
            print(
                "console's first page, \(services * replicas) containers: \(milliseconds(time)) ms, \(size / 1000) KB"
            )
        }
    }

    private static func milliseconds(_ duration: Duration) -> Int64 {
        duration.components.seconds * 1000 + duration.components.attoseconds / 1_000_000_000_000_000
    }

    /// Parses the estate and Compose files, computes the plan, and returns the number of changes.
    private static func plan() throws -> Int {
        let compose = (0..<servicesPerStack).map { index in
            "  s\(index):\n    image: registry.internal:5000/app:1\n    deploy: { replicas: \(replicas) }\n"
        }.joined()
        let text = Simulated.estate(hosts: hosts, stacks: stacks)
        let files = FileSource(["app.yaml": "services:\n" + compose])
        let checked = EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: [])
        guard let estate = checked.estate, checked.faults.isEmpty else {
            throw Failure(.invalid, "\(checked.faults.prefix(3))")
        }
        let blueprint = AllSystems.blueprint(Simulated.design(estate, stacks: checked.stacks))
        var count = 0
        for (index, stage) in blueprint.stages.enumerated() {
            switch stage {
            case .hosts(let all):
                for (host, items) in all { count += try changes(items, host: host, stage: index) }
            case .estate(let items): count += try changes(items, host: nil, stage: index)
            case .step: continue
            }
        }
        return count
    }

    private static func changes(_ items: [Item], host: String?, stage: Int) throws -> Int {
        let observed = try items.map { try Simulated.converged($0.resource) }
        let planned = Planner.steps(for: items, observed: observed, host: host, stage: stage)
        if let failure = planned.failures.first { throw failure }
        return planned.steps.count
    }

    /// Encodes and decodes the agents' responses, checks that the estate is healthy, and returns the container count.
    private static func judge() throws -> Int {
        let containers = Simulated.containers(
            hosts: hosts,
            stacks: stacks,
            services: servicesPerStack,
            replicas: replicas
        )
        let sent = try StatusCoding.encoder().encode(EstateContainers(containers: containers))
        let received = try StatusCoding.decoder().decode(EstateContainers.self, from: sent)
        let answer = try StatusCoding.encoder().encode(Simulated.status(hosts, received.containers, replicas: replicas))
        let shown = try StatusCoding.decoder().decode(EstateStatus.self, from: answer)
        guard shown.verdict.well else { throw Failure(.failed, shown.verdict.lineWithProblems) }
        return received.containers.count
    }
}
