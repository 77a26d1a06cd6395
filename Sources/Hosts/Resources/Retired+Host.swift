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
        case ServiceAddress.kind: try await ServiceAddress.retire(name)
        case Stack.kind:
            // Remove Trivet's anchor service first. It is attached to the stacks' overlay networks, so Docker could not
            // delete them. The Swarm leader's agent recreates the service later.
            if let anchor = try await Docker.Client().anchor() { try await Docker.Client().remove(service: anchor.id) }
            try await Shell.check(
                Command("docker", ["stack", "rm", name], timeout: 120),
                what: "removing the stack \(name) failed"
            )
        default: break
        }
    }
}
