import Engines
import Escaping
import Estate
package import Planning

extension Retired: HostResource {
    package func observe() async throws -> Observed { Observed() }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        let name = target.name
        switch target.kind {
        case File.kind:
            try HostFile.remove(name)
            if name.hasBytePrefix("/etc/systemd/") { try await Systemd.reload() }
        case Certificate.kind: try HostFile.remove(name)
        case TextBlock.kind: try TextBlock.rewrite(name, with: nil)
        case Repository.kind:
            try HostFile.remove(Repository.path(of: name))
            try HostFile.remove(Repository.keyPath(of: name))
        case Unit.kind: _ = try await Shell.run(Command("systemctl", ["disable", "--now", "-q", name], timeout: 120))
        case Sysctl.kind: try HostFile.remove(Sysctl(name, [:]).path)
        case KernelModules.kind: try HostFile.remove(KernelModules(name, []).path)
        case Mount.kind: try await Mount.retire(name)
        case Firewall.kind: try await Firewall.retire(name)
        case SSHLogins.kind: try await SSHLogins.retire()
        case ServiceAddress.kind: try await ServiceAddress.retire(name)
        case Stack.kind: try await Self.removeStack(name, report: report)
        default: break
        }
    }

    private static func removeStack(_ name: String, report: Reporter) async throws {
        try await ImageHistory(Stack.docker).record(stack: name)
        // Remove Trivet's anchor service first. It is attached to the stacks' overlay networks, so Docker could not
        // delete them. The Swarm leader's agent recreates the service later.
        if let anchor = try await Docker.Client().anchor() { try await Docker.Client().remove(service: anchor.id) }
        // Docker would not remove the secrets that a copy of the stack uses. The copy's host removes the rest of it.
        for service in try await Docker.Client().services(filters: ["label": ["\(Labels.copyOf)=\(name)"]]) {
            try await Docker.Client().remove(service: service.id)
        }
        let result = try await Shell.run(Command("docker", ["stack", "rm", name], timeout: 120))
        guard !result.succeeded else { return }
        guard isOnlyAboutUsedNetworks(result.errors) else {
            throw Failure(.refused, "removing the stack \(name) failed", words: Failure.tail(result.errors))
        }
        await report("a network of the stack \(name) stays, because a service still uses it")
    }

    /// Whether `docker stack rm` has removed everything except networks that are still in use.
    static func isOnlyAboutUsedNetworks(_ errors: String) -> Bool {
        // Docker prints no line break between its errors.
        let parts = errors.lowercased().splitBytes(at: "failed to remove ")
        let causes = parts.filter { !$0.hasBytePrefix("some resources") }
        return !causes.isEmpty && causes.allSatisfy { $0.hasBytePrefix("network ") && $0.containsBytes("is in use by") }
    }
}
