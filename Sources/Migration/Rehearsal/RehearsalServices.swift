package import EngineTypes
import Escaping
import Estate
import Systems

/// Derives the Swarm services of a throwaway copy from those of the paused stack.
///
/// They are marked as one-off containers, so the edge and `trivet status` ignore them, and the agent removes them
/// when their lease ends. Their only network is internal, so they reach no mail server and no real database.
package struct RehearsalServices: Sendable {
    package static let network = "trivet-rehearsal"
    package static let label = "trivet.rehearsal"
    /// The name of an idle service. The temporary database and the requests use its network namespace.
    package static let gateway = OneOffRun.prefix + "rehearsal"
    /// Swarm tries to pull even a local image. The name `localhost` keeps that attempt on the host.
    package static let gatewayImage = "localhost:1/trivet-rehearsal:1"
    package static let gatewayProgram = "/usr/bin/sleep"

    private let app: String
    private let node: String
    private let copies: [String: String]

    /// - Parameter copies: the directory with the throwaway files of each volume, by volume name.
    package init(app: String, node: String, copies: [String: String]) {
        self.app = app
        self.node = node
        self.copies = copies
    }

    /// Returns the arguments for `docker` that create the network. It contains the database's usual address, and
    /// Docker assigns addresses only from its other half.
    package static func networkArguments(around address: String) -> [String] {
        let parts = address.splitBytes(at: ".")
        let prefix = parts.prefix(3).joined(separator: ".")
        let last = parts.last.flatMap { Int($0) } ?? 1
        let start = last < 128 ? 128 : 0
        return [
            "network", "create", "--driver=overlay", "--internal", "--subnet=\(prefix).0/24",
            "--ip-range=\(prefix).\(start)/25", "--gateway=\(prefix).\(start + 1)", network,
        ]
    }

    /// Whether a service takes part. Jobs do not, and neither do services without replicas.
    package static func includes(_ service: Docker.Service) -> Bool {
        service.spec.labels?[Labels.run] == nil && service.spec.labels?[Labels.paused] != "0"
    }

    package var gatewaySpec: JSONValue {
        let container: JSONValue = [
            "Image": .string(Self.gatewayImage), "Command": [.string(Self.gatewayProgram), "infinity"],
            "User": "65534:65534", "ReadOnly": true, "CapabilityDrop": ["ALL"],
        ]
        return spec(named: Self.gateway, task: ["ContainerSpec": container], aliases: [])
    }

    package func spec(named name: String, like model: JSONValue) -> JSONValue {
        var task = model["TaskTemplate"]
        let aliases: [JSONValue] = task["Networks"].items.flatMap { $0["Aliases"].items } + [model["Name"]]
        let mounts: [JSONValue] = task["ContainerSpec"]["Mounts"].items.compactMap(isolated)
        task["ContainerSpec"]["Mounts"] = .array(mounts)
        task["Resources"]["Reservations"] = .null
        // All services start at once, so a service may fail until its dependency is ready.
        let condition = task["RestartPolicy"]["Condition"].text ?? "any"
        task["RestartPolicy"] = [
            "Condition": .string(condition == "any" ? "any" : "on-failure"), "Delay": 2_000_000_000,
        ]
        return spec(named: name, task: task, aliases: aliases.compactMap(\.text).unique)
    }

    private func spec(named name: String, task: JSONValue, aliases: [String]) -> JSONValue {
        var task = task
        task["ContainerSpec"]["Labels"] = [Self.label: .string(app)]
        task["ContainerSpec"]["StopSignal"] = "SIGKILL"
        task["Networks"] = [["Target": .string(Self.network), "Aliases": .array(aliases.map(JSONValue.string))]]
        task["Placement"] = ["Constraints": [.string("node.id==\(node)")]]
        let labels: JSONValue = [Self.label: .string(app), Labels.oneOff: .string(app), Labels.run: "rehearsal"]
        return [
            "Name": .string(name), "Labels": labels, "TaskTemplate": task, "Mode": ["Replicated": ["Replicas": 1]],
            "EndpointSpec": ["Mode": "dnsrr"],
        ]
    }

    /// Returns a mount through which the copy cannot change anything that lasts.
    private func isolated(_ mount: JSONValue) -> JSONValue? {
        let source = mount["Source"].text ?? ""
        switch mount["Type"].text {
        case "tmpfs": return mount
        case "volume":
            guard let copy = copies[source] else { return ["Type": "volume", "Target": mount["Target"]] }
            return ["Type": "bind", "Source": .string(copy), "Target": mount["Target"], "ReadOnly": mount["ReadOnly"]]
        default:
            // A socket accepts connections even on a read-only mount.
            let hasSockets = ["/run", "/var/run", "/var/spool"].contains { Paths.isWithin(source, $0) }
            guard !hasSockets, source != "/", !source.hasByteSuffix(".sock") else { return nil }
            return ["Type": "bind", "Source": .string(source), "Target": mount["Target"], "ReadOnly": true]
        }
    }
}
