import Escaping
import Estate
import Planning
import Systems

/// Finds overlay networks on Debian 12 that were created without the private network's MTU. Docker cannot change an
/// existing network.
enum NetworkMTUCheck {
    private static let listing: Command = {
        let format = "{{if not (index .Options \"\(StackDocument.mtuOption)\")}}{{.Name}}{{end}}"
        let script =
            "docker network ls -q --filter driver=overlay | xargs -r docker network inspect --format \(Quote.shell(format))"
        return Command("sh", ["-c", script], timeout: 20)
    }()

    static func warnings(in design: Design, _ hosts: any HostAccess) async -> [String] {
        guard design.estate.hosts.count > 1, let mtu = SwarmSystem.mtuOfStackNetworks(in: design) else {
            return []
        }
        let answers = await hosts.each { try await hosts.run(listing, on: $0).lines }.byHost
        return warnings(for: design.stacks, lacking: Set(answers.values.joined()), mtu: mtu)
    }

    static func warnings(for stacks: [Stack], lacking: Set<String>, mtu: Int) -> [String] {
        let fault = "lacks the private network's MTU, so large responses between hosts may hang"
        let own = stacks.flatMap { stack in
            stack.networks.filter(lacking.contains).map { network in
                "The network \(network) \(fault). Apply once without the stack \(stack.name), then with it again. Its volumes stay."
            }
        }
        let external = Set(stacks.flatMap(\.externals).filter { $0.kind == .network }.map(\.name))
            .subtracting(stacks.flatMap(\.networks)).intersection(lacking).sorted()
        return own
            + external.map {
                "The network \($0) \(fault). Create it again with `--opt \(StackDocument.mtuOption)=\(mtu)`."
            }
    }
}
