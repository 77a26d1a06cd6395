import AgentAPI
import Engines
import Escaping
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import Systems

/// Counts the HTTP 5xx responses that Caddy has sent for given routes, across all hosts.
struct RouteErrors: Sendable {
    let peers: Peers

    func add(to router: Router<BasicRequestContext>) {
        router.serve(EdgeAPI.serverErrors) { call in
            let routes = call.query("routes")?.split(separator: ",").map(String.init) ?? []
            return UInt32(clamping: await own(routes, within: call.query("seconds").flatMap(Double.init) ?? 0))
        }
    }

    /// Counts the server errors of the last `seconds` on all hosts. Each host measures the period with its own clock.
    func count(_ routes: [String], within seconds: Double) async -> Int {
        guard !routes.isEmpty else { return 0 }
        async let others = peers.ask(
            EdgeAPI.serverErrors.query("routes", routes.joined(separator: ",")).query("seconds", seconds)
        )
        return await own(routes, within: seconds) + others.reduce(0) { $0 + Int($1.value ?? 0) }
    }

    private func own(_ routes: [String], within seconds: Double) async -> Int {
        let since = Date().timeIntervalSince1970 - seconds
        guard let changed = FileStatus(EdgeSystem.errorLog)?.modified, changed >= since - 1 else { return 0 }
        let result = try? await Shell.run(Self.counting(routes, since: since))
        return result?.lines.first.flatMap { Int($0) } ?? 0
    }

    /// Builds an awk command that counts the errors, so that the agent need not load up to 8 MB of current and rotated
    /// logs.
    static func counting(_ routes: [String], since: Double, in log: String = EdgeSystem.errorLog) -> Command {
        let program = #"""
            /"status":5/ && match($0, /"ts":[0-9.]+/) && substr($0, RSTART + 5, RLENGTH - 5) + 0 >= since + 0 && match($0, /"host":"[^":]+/) {
                if (index(routes, "," tolower(substr($0, RSTART + 8, RLENGTH - 8)) ",")) count++
            }
            END { print count + 0 }
            """#
        let script = #"cat "${0%.log}"*.log | awk -v since="$1" -v routes=",$2," "$3""#
        return Command("sh", ["-c", script, log, "\(since)", routes.joined(separator: ","), program], timeout: 5)
    }
}
