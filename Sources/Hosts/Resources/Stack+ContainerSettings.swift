import Engines
import Estate
import FoundationEssentials
import Planning

/// Adds the services' ``ContainerSettings`` to the specs that `docker stack deploy` submits. A second update would
/// restart the tasks again, and would replace the spec that Swarm rolls back to.
extension Stack {
    /// Runs a `docker` command, through a relay if a service has such settings or is held after its first replica.
    ///
    /// - Parameter directory: the deployment's directory, which only root can enter.
    func runAddingSettings(_ deployment: Command, in directory: String) async throws -> CommandResult {
        guard heldServices?.isEmpty == false || services.contains(where: { $0.containerSettings != nil }) else {
            return try await Shell.run(deployment)
        }
        let socket = "\(directory)/docker.sock"
        var command = deployment
        command.arguments = ["--host", "unix://\(socket)"] + deployment.arguments
        let relayed = command
        let stack = self
        let relay = Docker.SpecRelay(edit: { stack.addingSettings(to: $0) })
        return try await relay.serve(at: socket) { try await Shell.run(relayed) }
    }

    func addingSettings(to submitted: JSONValue) -> JSONValue {
        var spec = submitted
        if let tasks = heldServices?[spec["Name"].text ?? ""] { UpdateOverride.hold(&spec, servedBy: tasks) }
        let service: Service? = services.first { "\(name)_\($0.name)" == spec["Name"].text }
        guard let settings = service?.containerSettings else { return spec }
        var container = spec["TaskTemplate"]["ContainerSpec"]
        if !settings.groups.isEmpty { container["Groups"] = .array(settings.groups.map(JSONValue.string)) }
        if !settings.dnsOptions.isEmpty {
            container["DNSConfig"]["Options"] = .array(settings.dnsOptions.map(JSONValue.string))
        }
        settings.security?.add(to: &container["Privileges"])
        var completed = spec
        completed["TaskTemplate"]["ContainerSpec"] = container
        return completed
    }
}

extension SecurityOptions {
    /// Reads the options of a deployed service from its task template, without a custom profile's content.
    init(task: JSONValue) {
        self.init()
        let privileges = task["ContainerSpec"]["Privileges"]
        forbidsNewPrivileges = privileges["NoNewPrivileges"] == .bool(true)
        seccomp = privileges["Seccomp"]["Mode"].text.flatMap { Seccomp(rawValue: $0) }
        disablesAppArmor = privileges["AppArmor"]["Mode"].text == "disabled"
    }

    fileprivate func add(to privileges: inout JSONValue) {
        if forbidsNewPrivileges { privileges["NoNewPrivileges"] = .bool(true) }
        if let seccomp { privileges["Seccomp"]["Mode"] = .string(seccomp.rawValue) }
        if let seccompProfile {
            privileges["Seccomp"]["Profile"] = .string(Data(seccompProfile.utf8).base64EncodedString())
        }
        if disablesAppArmor { privileges["AppArmor"]["Mode"] = .string("disabled") }
    }
}
