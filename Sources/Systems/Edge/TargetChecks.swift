import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning

/// Tests the routes' new targets on the hosts, for the faults that the estate's files do not show.
enum TargetChecks {
    static func run(for rules: EdgeRules, replacing old: EdgeRules, on hosts: any HostAccess) async throws {
        for route in rules.routes.keys.sorted() {
            let options = rules.options(of: route)
            let before = old.options(of: route)
            for host in hosts.reachable {
                if options.trust != before.trust, case .roots(let certificates, _)? = options.trust {
                    try await hosts.run(
                        validation(of: certificates),
                        on: host,
                        "Caddy rejects the certificate in `trust.root` of \(route), so no rules were changed",
                        next: "export the certificate again, then run the same command again"
                    )
                }
                guard let target = options.outside, target != before.outside else { continue }
                let lookup = try await hosts.run(Command("getent", ["ahosts", target.host]), on: host)
                guard let address = localAddress(in: lookup.output) else { continue }
                let what = "the target of \(route) resolves to the local address \(address), so no rules were changed"
                throw Failure(.refused, what, next: "put the outside server's IP address in `to`").on(host)
            }
        }
    }

    /// Returns the first address in the output of `getent ahosts` that a route must not expose.
    static func localAddress(in output: String) -> String? {
        let addresses: [String] = output.splitBytes(at: "\n").map { $0.bytes(before: " ").bytes(before: "%") }
        return addresses.first { RouteOptions.OutsideTarget.isLocal(address: $0) }
    }

    /// Lets Caddy parse the certificates, because one that it rejects would block the changes of all routes.
    static func validation(of certificates: [String]) -> Command {
        var proxy: JSONValue = ["handler": "reverse_proxy", "transport": ["protocol": "http"]]
        proxy["transport"]["tls"]["root_ca_pool"] = CaddyConfiguration.list(certificates)
        var document: JSONValue = [:]
        document["logging"]["logs"]["default"]["level"] = "ERROR"
        document["apps"]["http"]["servers"]["test"]["routes"] = [["handle": [proxy]]]
        let text = StatusCoding.encoder().text(document)
        // Without `STEPPATH`, Caddy creates a directory in root's home.
        return Command("caddy", ["validate", "--config", "-"], input: text, environment: ["STEPPATH": "/run"])
    }
}
