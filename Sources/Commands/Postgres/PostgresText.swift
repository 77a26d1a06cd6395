import Estate
import Operations
import Systems

/// Formats PostgreSQL's part of `trivet db status`.
enum PostgresText {
    static func render(_ report: PostgresAccess.Report, of estate: String) -> String {
        let status = report.status
        let tolerance = status.refusal.map { "not fault-tolerant: \($0)" } ?? "it can survive the loss of any one host"
        let line = "PostgreSQL is \(status.isWritable ? "available" : "unavailable"); \(tolerance)"
        var parts = ["\(estate): \(report.problems.isEmpty ? Paint.green(line) : Paint.red(line))"]
        parts += report.problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        parts += advice(for: status).map { "  next: \($0)" }
        let header = ["HOST", "STATE", "TIMELINE", "BEHIND", "ETCD", "VERSION"]
        parts += ["", Listing.table([header] + status.members.map { row(of: $0, in: status) })]
        if !report.databases.isEmpty {
            let rows = report.databases.map {
                [Terminal.visible($0.name), Terminal.visible($0.owner), ByteCount.text($0.bytes)]
            }
            parts += ["", Listing.table([["DATABASE", "OWNER", "SIZE"]] + rows)]
        }
        if let reason = report.unlisted { parts += ["", "\(Paint.yellow("!")) \(reason)"] }
        let kept: [String] =
            report.keptDatabases.map { "the database \($0): `trivet db drop \($0)`" }
            + report.keptUsers.map { "the user \($0): `trivet db drop --postgres --user \($0)`" }
        if !kept.isEmpty {
            parts +=
                ["", "On the server, but not in the estate file:"]
                + kept.map { "  \(Paint.yellow("!")) \(Terminal.visible($0))" }
        }
        return parts.joined(separator: "\n")
    }

    private static func advice(for status: PostgresStatus) -> [String] {
        let ailing = status.members.filter { $0.report != nil && !status.isReady($0.host) }.map(\.host)
        var advice = ailing.prefix(1).map { "trivet host shell \($0) -- journalctl -u patroni -u etcd -n 50" }
        let isElectable =
            status.candidates.isEmpty || status.candidates.contains { status.report(of: $0)?.server != nil }
        if status.primary == nil, status.hasQuorum, !isElectable, let host = ailing.first {
            advice.append(
                "trivet db recover \(host) --postgres    only if the missing hosts cannot return; it may lose commits"
            )
        }
        return advice
    }

    private static func row(of member: PostgresStatus.Member, in status: PostgresStatus) -> [String] {
        guard let report = member.report else { return [member.host, member.words, "", "", "", ""] }
        let server = report.server
        // The hosts are asked at slightly different times.
        let lag = status.report(of: status.primary)?.server?.position.flatMap { end in
            server?.position.map { max(0, end - $0) }
        }
        return [
            member.host, member.words, server?.timeline.map(String.init) ?? "-",
            member.host == status.primary ? "-" : lag.map(ByteCount.text) ?? "-", report.hasQuorum ? "ok" : "no quorum",
            server?.version.map { "\($0 / 10_000).\($0 % 10_000)" } ?? "-",
        ]
    }
}
