import Escaping
import Estate
import Hosts
import Planning
import Platform
import Trust

/// Pins the SSH host keys of new servers and inspects them. It runs only scripts, so nothing is copied to them.
struct ServerInspection: Sendable {
    let directory: String
    let dialogue: any Dialogue
    var programs: any Programs = LocalPrograms()

    /// - Parameter present: the estate that gets the servers. Its hosts are inspected too.
    /// - Throws: ``Failures`` with every server that cannot be reached.
    func propose(_ estate: String, on logins: [String], present: Estate? = nil) async throws -> EstateProposal {
        let new = try Self.hosts(logins)
        let hosts: [Host] = (present?.hosts ?? []) + new
        let known = KnownHosts(directory: directory)
        for offer in try await each(new, known.scan) { try known.pin(offer, asking: dialogue) }
        dialogue.say("inspecting \(logins.joined(separator: ", "))")
        let servers = try await each(hosts, survey)
        // Each server is looked for by the one before it.
        let reached = try await each(Array(servers.indices)) { index -> [ServerSurvey.Attachment] in
            let (server, searcher) = (servers[index], servers[(index + hosts.count - 1) % hosts.count])
            guard hosts.count > 1, servers.allSatisfy({ !$0.attachments.isEmpty }) else { return [] }
            return server.attachments(confirmedBy: try await run(server.searchScript, as: searcher.login))
        }
        return EstateProposal(name: estate, servers: servers, reached: reached, present: present)
    }

    private static func hosts(_ logins: [String]) throws -> [Host] {
        let faults = logins.filter { SSHTarget(remote: $0) == nil || $0 == "local" }.map {
            Failure(
                .invalid,
                "`\($0)` is not a valid SSH login",
                next: "use `[user@]host[:port]`, such as `root@203.0.113.11`"
            )
        }
        guard faults.isEmpty else { throw Failures(all: faults) }
        return logins.compactMap(SSHTarget.init(remote:)).map(host)
    }

    private static func host(_ login: SSHTarget) -> Host { Host(name: login.description, ssh: login, address: "") }

    /// Inspects a server. On a cloud image, root's key only names the user to log in as, so that user is tried next.
    private func survey(_ host: Host) async throws -> ServerSurvey {
        do {
            return ServerSurvey(login: host.ssh, output: try await run(ServerSurvey.script, as: host.ssh))
        } catch let failure as Failure {
            guard let user = SSHFailure.requestedUser(in: failure),
                let login = SSHTarget(remote: "\(user)@\(host.ssh.description.bytes(after: "@") ?? host.name)")
            else { throw failure }
            dialogue.say("\(host.ssh) asks for the user \(user.visible), so Trivet logs in as \(login)")
            return ServerSurvey(login: login, output: try await run(ServerSurvey.script, as: login))
        }
    }

    private func run(_ script: String, as login: SSHTarget) async throws -> String {
        let host = Self.host(login)
        let connector = Connector(directory: directory)
        let result = try await programs.run(connector.command(for: host, script: script))
        guard result.succeeded else { throw SSHFailure.explain(result, host: host, connector: connector) }
        return result.output
    }

    /// Runs a query for all items in parallel, and returns the results in order or throws all failures.
    private func each<Item: Sendable, Value: Sendable>(
        _ items: [Item],
        _ query: @escaping @Sendable (Item) async throws -> Value
    ) async throws -> [Value] {
        let results: [Result<Value, any Error>] = await items.mapInParallel { item in
            await Result.of { try await query(item) }
        }
        let failures: [Failure] = results.compactMap {
            if case .failure(let error) = $0 { Failure.of(error) } else { nil }
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
        return try results.map { try $0.get() }
    }
}
