import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Platform
import Systems

/// Generates the configuration and state of a large estate that is healthy and up to date.
enum Simulated {
    static func estate(hosts: Int, stacks: Int) -> String {
        let lines = (1...hosts).map { "  h\($0): { ssh: root@h\($0), address: 10.0.0.\($0) }\n" }
        let stacks = (1...stacks).map {
            "  stack\($0): { compose: app.yaml, routes: { app\($0).example: 's0:80' } }\n"
        }
        return "estate: growth\nhosts:\n\(lines.joined())network: { private: 10.0.0.0/24 }\nstacks:\n\(stacks.joined())"
    }

    static func design(_ estate: Estate, stacks: [Stack]) -> Design {
        let issued = Certificates.Issued(note: "note", until: 0, chain: "", key: SealedText(""))
        let all = Dictionary(uniqueKeysWithValues: AllSystems.names.map { ($0, issued) })
        let facts = estate.hosts.map { host in
            (host.name, Facts(hostname: host.name, interfaces: [.init(name: "eth0", addresses: [host.address])]))
        }
        return Design(
            estate: estate,
            facts: Dictionary(uniqueKeysWithValues: facts),
            stacks: stacks,
            certificates: Certificates(
                identity: "2f1f5c0e-8f5a-4f0b-9c56-0d2f3a7c1b11",
                authority: "",
                hosts: Dictionary(uniqueKeysWithValues: estate.hosts.map { ($0.name, all) }),
                uploads: SealedText(""),
                watch: Secret("")
            )
        )
    }

    /// Returns the state that a host would report for a resource that needs no change.
    static func converged(_ resource: Resource) throws -> Observation {
        switch resource {
        case .sshLogins: try json(SSHLogins.Observed(saved: SSHLogins.text, refusesPasswords: true))
        case .timeZone(let zone): try json(HostTimeZone.Observed(zone: zone.name))
        case .address: try json(ServiceAddress.Observed(present: true, saved: true))
        case .block(let block): try json(TextBlock.Observed(text: block.text))
        case .certificate(let certificate): try json(Certificate.Observed(note: certificate.note, daysLeft: 700))
        case .directory(let directory):
            try json(
                Directory.Observed(exists: true, mode: directory.mode, owner: directory.owner, group: directory.group)
            )
        case .file(let file):
            try json(
                File.Observed(
                    exists: true,
                    mode: file.mode,
                    owner: file.owner,
                    group: file.group,
                    digest: file.digest,
                    text: file.content.shown
                )
            )
        case .firewall(let firewall): try json(Firewall.Observed(saved: firewall.ruleset, live: true))
        case .modules(let modules): try json(KernelModules.Observed(loaded: modules.modules, saved: modules.text))
        case .mount(let mount): try json(Mount.Observed(type: mount.type, saved: mount.text))
        case .packages(let packages):
            try json(
                Packages.Observed(
                    installed: Dictionary(uniqueKeysWithValues: packages.packages.map { ($0, "1") }),
                    held: packages.held
                )
            )
        case .program(let program):
            try json(Program.Observed(exists: true, isOwn: true, format: program.format))
        case .repository(let repository): try json(Repository.Observed(source: repository.text, hasKey: true))
        case .retired: try json(Retired.Observed())
        case .stack(let stack):
            try json(
                Stack.Observed(
                    services: stack.services.map {
                        .init(name: $0.name, image: $0.image, replicas: $0.replicas, configuration: $0.configuration)
                    }
                )
            )
        case .sysctl(let sysctl): try json(Sysctl.Observed(live: sysctl.settings, saved: sysctl.text))
        case .unit: try json(Unit.Observed(active: .active, enabled: .enabled))
        case .user(let user): try json(User.Observed(exists: true, id: user.id))
        }
    }

    private static func json(_ value: some Encodable) throws -> Observation {
        Observation(json: String(decoding: try JSONEncoder().encode(value), as: UTF8.self))
    }

    static func containers(hosts: Int, stacks: Int, services: Int, replicas: Int) -> [ContainerStatus] {
        (0..<(stacks * services * replicas)).map { index in
            let service = index / replicas
            return ContainerStatus(
                host: "h\(index % hosts + 1)",
                stack: "stack\(service / services)",
                service: "s\(service % services)",
                id: String(repeating: "0", count: 56) + String(10_000_000 + index),
                name: "task.\(index)",
                image: "registry.internal:5000/app:1",
                state: .running,
                health: .healthy,
                since: Date(timeIntervalSince1970: 0),
                ports: ["0.0.0.0:\(32768 + index % 20000)->80/tcp"]
            )
        }
    }

    static func status(_ hosts: Int, _ containers: [ContainerStatus], replicas: Int) -> EstateStatus {
        let services = Dictionary(grouping: containers) { "\($0.stack)_\($0.service)" }.map { name, all in
            ServiceStatus(
                id: name,
                stack: all[0].stack,
                service: all[0].service,
                image: all[0].image,
                running: all.count,
                desired: replicas
            )
        }
        return EstateStatus(
            estate: "growth",
            at: Date(),
            hosts: statuses(hosts),
            services: services.sorted { $0.name < $1.name },
            routes: services.map { RouteStatus(host: "\($0.name).example", service: $0.name, upstreams: $0.running) }
        )
    }

    static func statuses(_ count: Int) -> [HostStatus] {
        let nodes = (1...count).map { number in
            HostStatus.Node(
                id: "n\(number)",
                name: "h\(number)",
                address: "10.0.0.\(number)",
                manager: number <= 5,
                leader: number == 1,
                reachable: true,
                state: .ready,
                availability: .active
            )
        }
        return (1...count).map { number -> HostStatus in
            var status = HostStatus(
                name: "h\(number)",
                address: "10.0.0.\(number)",
                answered: true,
                docker: "26.1.5",
                swarm: HostStatus.Swarm(
                    role: number <= 5 ? .manager : .worker,
                    leader: number == 1,
                    nodes: number <= 5 ? nodes : []
                )
            )
            status.containersRunning = 50
            status.agent = "0.1.0"
            status.clock = Date()
            return status
        }
    }
}
