import Estate
import Planning
import Systems
import Workspace

/// The host on which an image is built or loaded, and from which it is pushed.
struct ImageHost: Sendable {
    let host: Host
    /// The CPU architecture as Debian and Docker name it, such as `amd64`.
    let architecture: String

    /// Chooses a reachable host on which to build or load the image.
    ///
    /// - Parameters:
    ///   - name: the host to use. It defaults to the first reachable registry host, which has the build cache.
    ///   - isBuilder: whether the host must be able to build images.
    static func find(_ name: String?, in context: OperationContext, isBuilder: Bool) async throws -> ImageHost {
        let workspace = context.workspace
        let estate = try workspace.estate()
        let hosts =
            try name.map { [try workspace.estate().chosen($0)] }
            ?? estate.hosts.filter { RegistrySystem.runs(on: $0, of: estate) }
        for host in hosts.dropLast() {
            do {
                return try await prepare(host, context, isBuilder)
            } catch let failure as Failure where failure.kind == .unreachable {
                context.dialogue.say("\(host.name) cannot be reached; trying the next host")
            }
        }
        guard let last = hosts.last else { throw Failure.noRegistry }
        return try await prepare(last, context, isBuilder)
    }

    /// Chooses the builder among the hosts to which a running plan is connected.
    static func find(among hosts: any HostAccess, of estate: Estate, report: @escaping Reporter) async throws
        -> ImageHost
    {
        let reachable = estate.hosts.filter { hosts.reachable.contains($0.name) }
        guard let host = reachable.first(where: { RegistrySystem.runs(on: $0, of: estate) }) ?? reachable.first else {
            throw Failure(.unreachable, "no host can be reached to build on", next: "trivet status")
        }
        try await installBuilder(on: host.name, of: hosts, report: report)
        return ImageHost(host: host, architecture: hosts.facts(of: host.name)?.architecture ?? "")
    }

    private static func prepare(_ host: Host, _ context: OperationContext, _ isBuilder: Bool) async throws -> ImageHost
    {
        try await context.connections.withAll([host]) { (hosts: any OpenHosts) async throws -> ImageHost in
            let session = OpenHost(host.name, of: hosts)
            let version = try await session.run(
                Command("sh", ["-c", "docker version --format '{{.Server.Version}} {{.Client.Version}}'"])
            )
            guard version.succeeded else {
                throw Failure(
                    .refused,
                    "Docker is not running on the host yet",
                    host: host.name,
                    words: Failure.tail(version.errors),
                    next: "set up the host with `trivet apply --skip stacks`, then run the same command again"
                )
            }
            if isBuilder { try await installBuilder(on: host.name, of: session.hosts) { context.dialogue.say($0) } }
            return ImageHost(host: host, architecture: session.hosts.facts(of: host.name)?.architecture ?? "")
        }
    }

    /// Installs what only build hosts need, on first use. Since Debian 13 `docker-buildx` is a separate 60 MB package.
    /// BuildKit runs Git for an `ADD` from a repository.
    private static func installBuilder(on host: String, of hosts: any HostAccess, report: @escaping Reporter)
        async throws
    {
        let look = """
            [ -x /usr/libexec/docker/cli-plugins/docker-buildx ] ||
            case $(docker version --format '{{.Client.Version}}') in 20.*) ;; *) docker buildx version > /dev/null ;; esac ||
            echo docker-buildx
            [ -x /usr/bin/git ] || echo git
            """
        let missing = try await hosts.run(Command("sh", ["-c", look]), on: host).lines
        guard !missing.isEmpty else { return }
        try await hosts.apply(
            .packages(Packages("builder", missing)),
            Change(.create, "install \(missing.joined(separator: ", "))"),
            system: RegistrySystem.name,
            on: host
        ) { await report("\(host): \($0) (first build only)") }
    }
}

extension Failure {
    static var noRegistry: Failure { Failure(OwnImage.InvalidName.noRegistry) }

    fileprivate init(_ trouble: OwnImage.InvalidName) { self.init(.invalid, trouble.problem, next: trouble.remedy) }
}

extension OwnImage {
    /// Resolves an image name in the estate's registry, and throws a ``Failure`` if the name is not valid.
    init(named name: String, in estate: Estate) throws {
        do {
            try self.init(name, in: estate)
        } catch {
            throw Failure(error)
        }
    }
}
