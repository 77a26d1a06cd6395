import Estate
import Planning
import Systems
import Workspace

/// The host on which an image is built or loaded, and from which it is pushed.
struct ImageHost: Sendable {
    let host: Host
    /// As Debian and Docker name it.
    let architecture: String

    /// - Parameters:
    ///   - name: nil for the first that answers of those that run the registry: what earlier builds left is there.
    ///   - isBuilder: whether it needs Docker's builder.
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
                context.dialogue.say("\(host.name) cannot be reached; asking the next host")
            }
        }
        guard let last = hosts.last else { throw Failure.noRegistry }
        return try await prepare(last, context, isBuilder)
    }

    private static func prepare(_ host: Host, _ context: OperationContext, _ isBuilder: Bool) async throws -> ImageHost
    {
        try await context.connections.withAny([host], fallback: false) { session in
            let version = try await session.run(
                Command("sh", ["-c", "docker version --format '{{.Server.Version}} {{.Client.Version}}'"])
            )
            guard version.succeeded else {
                throw Failure(
                    .refused,
                    "Docker does not run there yet",
                    host: host.name,
                    words: Failure.tail(version.errors),
                    next: "`trivet apply --skip stacks` sets the host up, then run the same command again"
                )
            }
            if isBuilder { try await bringBuilder(session, context) }
            return ImageHost(host: host, architecture: session.hosts.facts(of: host.name)?.architecture ?? "")
        }
    }

    /// A package of its own since Debian 13, of 60 MB on the disk: hosts on which nothing is built do without.
    private static func bringBuilder(_ session: OpenHost, _ context: OperationContext) async throws {
        let look = "case $(docker version --format '{{.Client.Version}}') in 20.*) ;; *) docker buildx version ;; esac"
        guard try await !session.run(Command("sh", ["-c", look])).succeeded else { return }
        let change = Change(.create, "install docker-buildx")
        try await session.hosts.apply(
            .packages(Packages("builder", ["docker-buildx"])),
            change,
            system: RegistrySystem.name,
            on: session.name
        ) { context.dialogue.say("\(session.name): \($0), once") }
    }
}

extension Failure {
    static var noRegistry: Failure { Failure(OwnImage.Trouble.noRegistry) }

    fileprivate init(_ trouble: OwnImage.Trouble) { self.init(.invalid, trouble.problem, next: trouble.remedy) }
}

extension OwnImage {
    /// - Throws: ``Failure`` with what is wrong with the name.
    init(named name: String, in estate: Estate) throws {
        do {
            try self.init(name, in: estate)
        } catch {
            throw Failure(error)
        }
    }
}
