package import EngineTypes
import FoundationEssentials

/// A Swarm in the JSON of Docker's API. Services have their names as IDs, and nodes `id-NAME`. All nodes have
/// the same hostname, as rented servers do.
package struct SwarmSample: Sendable {
    package var services: [String]
    package var tasks: [String]
    package var nodes: [String]

    package init(services: [String] = [], tasks: [String] = [], nodes: [String] = [node("a")]) {
        self.services = services
        self.tasks = tasks
        self.nodes = nodes
    }

    /// - Parameter target: path and query.
    package func answer(_ target: String) -> String {
        let lists = ["/services": services, "/tasks": tasks, "/nodes": nodes]
        return "[\(lists[String(target.prefix { $0 != "?" }), default: []].joined(separator: ","))]"
    }

    package func list<Value: Decodable>(_ path: String) -> [Value] {
        (try? JSONDecoder().decode([Value].self, from: Data(answer(path).utf8))) ?? []
    }

    package static func roster(of hosts: [String] = ["a", "b", "c", "kestrel", "merlin", "osprey"]) -> Docker.Roster {
        Docker.Roster(addresses: Dictionary(uniqueKeysWithValues: hosts.map { ($0, address(of: $0)) }))
    }

    package var identifiedNodes: [Docker.Node] { Self.roster().identify(list("/nodes")) }

    private static func address(of host: String) -> String { "10.0.0.\(host.utf8.first ?? 0)" }

    /// - Parameter replicas: nil for a global one.
    package static func service(
        _ name: String,
        replicas: Int? = 1,
        running: Int = 0,
        update: String? = nil,
        volume: String? = nil,
        moreVolumes: [String] = [],
        labels: [String: String] = [:]
    ) -> String {
        let mounts = ([volume].compactMap(\.self) + moreVolumes).map { #"{"Source":"\#($0)"}"# }
        return """
            {"ID":"\(name)","ServiceStatus":{"RunningTasks":\(running)},
            "UpdateStatus":\(update.map { #"{"State":"\#($0)","Message":"told so"}"# } ?? "null"),
            "Spec":{"Name":"\(name)","Labels":{\(labels.map { #""\#($0.key)":\#($0.value.debugDescription),"# }.joined())
            "com.docker.stack.namespace":"\(name.prefix { $0 != "_" })"},
            "Mode":\(replicas.map { #"{"Replicated":{"Replicas":\#($0)}}"# } ?? #"{"Global":{}}"#),
            "TaskTemplate":{"ContainerSpec":{"Mounts":[\(mounts.joined(separator: ","))]}}}}
            """
    }

    /// - Parameter name: service and slot.
    package static func task(
        _ id: String,
        _ state: String,
        name: String = "site_web.1",
        host: String = "a",
        desired: String = "running",
        error: String = ""
    ) -> String {
        let parts = name.split(separator: ".")
        return """
            {"ID":"\(id)","ServiceID":"\(parts[0])","Slot":\(parts[1]),"NodeID":"id-\(host)",
            "DesiredState":"\(desired)","Status":{"State":"\(state)","Err":"\(error)"}}
            """
    }

    package static func node(
        _ name: String,
        isLeader: Bool = false,
        isDown: Bool = false,
        isDrained: Bool = false,
        note: String? = nil
    ) -> String {
        """
        {"ID":"id-\(name)","Description":{"Hostname":"Debian.example"},"ManagerStatus":{"Leader":\(isLeader)},
        "Status":{"State":"\(isDown ? "down" : "ready")","Addr":"\(address(of: name))"},
        "Spec":{"Availability":"\(isDrained ? "drain" : "active")",
        "Labels":{\(note.map { #""trivet.reboot":"\#($0)""# } ?? "")}}}
        """
    }
}
