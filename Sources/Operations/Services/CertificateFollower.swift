import AgentAPI
import Estate
import Planning
import Systems

/// Waits until every host has the certificates of some names, so that their first visitors get HTTPS.
struct CertificateFollower: Sendable {
    private static let timeout = Duration.seconds(60)

    let hosts: any HostAccess
    var time = Stopwatch()

    /// Returns a sentence for each name that still has no certificate.
    ///
    /// - Parameter hasNewRecords: whether DNS has just changed, so that a failed order is about to be repeated.
    func problems(of names: Set<String>, hasNewRecords: Bool, stopping: @Sendable () -> Bool, report: Reporter) async
        -> [String]
    {
        guard !names.isEmpty else { return [] }
        var missing = names.sorted()
        var reasons: [String: String] = [:]
        var edgeProblem: String?
        try? await time.poll(within: Self.timeout, every: .milliseconds(500), telling: report) {
            if let all = try? await hosts.ask(EdgeAPI.estate, within: 10) {
                let edges = all.filter { $0.problem == nil || hosts.reachable.contains($0.host) }
                missing = names.filter { name in
                    edges.isEmpty || edges.contains { !$0.certificates.contains { $0.name == name } }
                }.sorted()
                reasons = edges.compactMap(\.failedOrders).reduce(into: [:]) { $0.merge($1) { first, _ in first } }
                edgeProblem = edges.lazy.compactMap { edge in edge.problem.map { "on \(edge.host), \($0)" } }.first
            }
            guard let awaited = missing.first(where: { hasNewRecords || reasons[$0] == nil }), !stopping() else {
                return .done(())
            }
            return .waiting("waiting for the certificate of \(awaited)")
        } late: { _ in
        }
        return missing.map {
            "\($0) has no certificate yet: \((reasons[$0] ?? edgeProblem)?.visible ?? "its order is under way")"
        }
    }
}
