import Engines

extension JobRunner {
    /// Returns a service's task template without the settings that resolve the service's names to the container itself.
    /// They exist for its health check, whereas a job uses those names to reach the running service.
    static func templateWithoutOwnNames(of model: JSONValue) -> JSONValue {
        var task = model["TaskTemplate"]
        let aliases: [JSONValue] = task["Networks"].items.flatMap { $0["Aliases"].items }
        let names: [String] = (aliases + [model["Name"]]).compactMap(\.text)
        if let hostname = task["ContainerSpec"]["Hostname"].text, names.contains(hostname) {
            task["ContainerSpec"]["Hostname"] = .null
        }
        let loops: [JSONValue] = names.map { JSONValue.string("127.0.0.1 \($0)") }
        let hosts = task["ContainerSpec"]["Hosts"].items
        if !hosts.isEmpty { task["ContainerSpec"]["Hosts"] = .array(hosts.filter { !loops.contains($0) }) }
        return task
    }
}
