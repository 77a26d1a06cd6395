import Engines
import Escaping
import Estate
import Hosts
package import Planning
import Systems
import Timeouts

/// The container through which the host's programs enter a copy's network.
package struct CopyGatewayContainer: Sendable {
    private let process: Int64

    /// Creates the copy's network and its gateway.
    static func start(_ services: CopyServices, at paths: CopyPaths, docker: Docker.Client) async throws -> Self {
        let what = "creating the network of \(paths.name) failed"
        guard let network = services.network(beside: Array(try await docker.swarmNetworks().values)) else {
            throw Failure(.refused, "the estate has too many copies", next: "remove one that `trivet copy` lists")
        }
        try await docker.create(network: network)
        try await importImage(at: paths)
        try await docker.create(service: try services.gateway(running: HostFile.followed(HostPaths.binary)))
        let filter: Docker.Filters = ["service": [StackCopy.gateway(of: paths.name)]]
        return try await Stopwatch().poll(within: .seconds(120), every: .milliseconds(100)) { () -> PollResult<Self> in
            let tasks: [Docker.Task] = try await docker.tasks(filters: filter)
            guard let id = tasks.first(where: \.isServing)?.status?.container?.id else {
                return .waiting(tasks.compactMap { $0.status?.error }.first)
            }
            let container: JSONValue = try await docker.get("/containers/\(id)/json")
            guard let process = container["State"]["Pid"].integer, process > 0 else { return .waiting(nil) }
            return .done(Self(process: process))
        } late: { words in
            throw Failure(.failed, what, words: words, next: "check `trivet status`, then run the same command again")
        }
    }

    /// The image has only the libraries that Trivet's program needs, from this host.
    private static func importImage(at paths: CopyPaths) async throws {
        let listing: String = try await Shell.check(Command("ldd", [HostPaths.binary])).output
        let libraries: [String] = listing.splitBytes(atAnyOf: " \t\n").filter(Paths.isAbsolute)
        let archive = "\(paths.directory)/gateway.tar"
        try await Shell.check(Command("tar", ["-chf", archive, "--"] + libraries))
        try await Shell.check(Command("docker", ["import", archive, CopyServices.gatewayImage(of: paths.name)]))
        try HostFile.remove(archive)
    }

    /// Returns the command that runs a program of the host in the copy's network.
    package func inside(_ command: Command) -> Command {
        var entering = command
        entering.executable = "nsenter"
        entering.arguments = ["-t", "\(process)", "-n", command.executable] + command.arguments
        return entering
    }

    var isRunning: Bool { Inode("/proc/\(process)/ns/net") != nil }

    /// Makes the gateway respond at the address that containers use for the estate's databases.
    func take(_ address: String) async throws {
        try await Shell.check(inside(Command("ip", ["address", "add", "\(address)/32", "dev", "eth0"])))
    }

    /// Visits a site's front page as a browser would. Returns nil if the application does not respond.
    func status(of route: RouteKey, suffix: String) async throws -> Int? {
        let host: String = "\(route.name)\(suffix):\(StackCopy.gatewayPort)"
        let options = [
            "-q", "--silent", "--location", "--max-redirs", "10", "--cookie", "", "--noproxy", "*", "--max-time", "60",
            "--connect-to", "::127.0.0.1:\(StackCopy.gatewayPort)", "--proto-redir", "=http", "--output", "/dev/null",
            "--globoff", "--write-out", "%{http_code}", "http://\(host)\(route.path)/",
        ]
        let curl = Command(
            "setpriv",
            ["--reuid=65534", "--regid=65534", "--clear-groups", "curl"] + options,
            timeout: 90
        )
        let status = Int(try await Shell.run(inside(curl)).output) ?? 0
        return [0, CopyLinks.silentStatus].contains(status) ? nil : status
    }
}
