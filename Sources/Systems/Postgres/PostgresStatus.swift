import Escaping

/// One host's report about PostgreSQL.
package struct HostPostgres: Sendable, Equatable, Codable {
    /// The hosts that should run PostgreSQL.
    package var members: [String]
    /// The host's server, or nil if it is not a member or its Patroni does not respond.
    package var server: PostgresServer?
    /// Whether the host's etcd is part of a quorum.
    package var hasQuorum = false
    /// The hosts that may become the primary. A host reports them only while its own server is not ready.
    package var candidates: [String]?
    package var figures: PostgresFigures?
    /// Whether Patroni or etcd has not responded in time, so that the other fields may understate the member.
    package var isSlow: Bool?

    package init(members: [String]) { self.members = members }
}

/// Measurements of one server, which the agent takes every minute.
package struct PostgresFigures: Sendable, Equatable, Codable {
    package static let query = """
        SELECT jsonb_build_object(
          'connections', (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'),
          'maxConnections', current_setting('max_connections')::int,
          'commits', (SELECT sum(xact_commit) FROM pg_stat_database),
          'oldestTransaction', (SELECT max(age(datfrozenxid)) FROM pg_database),
          'archiveFails', (SELECT coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false) FROM pg_stat_archiver),
          'discardsLog', NOT starts_with(current_setting('archive_command'), \(Quote.postgresString(PostgresNames.archiver + " ")))
            AND (pg_stat_file(\(Quote.postgresString(HostPaths.backupSettings)), true)).isdir IS TRUE,
          'sizes', (SELECT coalesce(jsonb_object_agg(datname, coalesce(pg_database_size(oid), 0)), '{}') FROM pg_database
            WHERE NOT datistemplate AND datname <> 'postgres'));
        """

    package var connections: Int
    package var maxConnections: Int
    package var commits: Int
    /// The age of the oldest transaction ID that has not been frozen. Writes stop at about two billion.
    package var oldestTransaction: Int
    package var archiveFails: Bool
    /// Whether the server does not archive its log, although the host has backups.
    package var discardsLog: Bool?
    /// The bytes of each database.
    package var sizes: [String: Int]
}

/// The health of PostgreSQL, derived from the hosts' reports.
package struct PostgresStatus: Sendable, Equatable, Codable {
    package struct Member: Sendable, Equatable, Codable {
        package var host: String
        /// The host's report, or nil if its agent has sent none.
        package var report: HostPostgres?

        package var words: String {
            guard let report else { return "no response" }
            return report.server?.words ?? (report.isSlow == true ? "unknown" : "stopped")
        }
    }

    package var members: [Member]
    package private(set) var primary: String?
    package private(set) var isWritable = false
    package private(set) var problems: [String] = []
    /// The reason why PostgreSQL would not survive the loss of a host, if there is one.
    package private(set) var refusal: String?

    /// Returns nil if no host has PostgreSQL's settings.
    ///
    /// - Parameter reports: the report of each host that has responded, by name.
    package init?(_ reports: [String: HostPostgres]) {
        // During an apply, some hosts still have an older list.
        guard let names = reports.sorted(by: { $0.key < $1.key }).map(\.value.members).max(by: { $0.count < $1.count })
        else { return nil }
        members = names.map { Member(host: $0, report: reports[$0]) }
        let primaries = members.filter { $0.report?.server?.isPrimary == true }
        primary = primaries.max { ($0.report?.server?.timeline ?? 0) < ($1.report?.server?.timeline ?? 0) }?.host
        isWritable = primary != nil && (members.count == 1 || !standbys.isEmpty)
        problems = [outage].compactMap(\.self) + members.flatMap(problems)
        refusal = lackOfTolerance
    }

    /// The standbys that have every acknowledged commit.
    package var standbys: [String] { report(of: primary)?.server?.synchronousStandbys ?? [] }

    package func report(of host: String?) -> HostPostgres? { members.first { $0.host == host }?.report }

    /// Whether a host's member is in full service. It is true for a host that is not a member.
    package func isReady(_ host: String) -> Bool {
        guard members.contains(where: { $0.host == host }) else { return true }
        return report(of: host)?.hasQuorum == true && (host == primary || standbys.contains(host))
    }

    /// The hosts that may become the primary, as far as any member knows.
    package var candidates: [String] { members.lazy.compactMap(\.report?.candidates).first ?? [] }

    package var hasQuorum: Bool { members.contains { $0.report?.hasQuorum == true } }

    /// Whether only timeouts keep PostgreSQL from counting as writable.
    package var isUnknown: Bool { !isWritable && !slowHosts.isEmpty }

    private var slowHosts: [String] { members.filter { $0.report?.isSlow == true }.map(\.host) }

    private var outage: String? {
        guard !isWritable else { return nil }
        guard !isUnknown else {
            let hosts: String = slowHosts.joined(separator: ", ")
            return "it is unknown whether PostgreSQL accepts writes, because \(hosts) did not respond in time"
        }
        return "PostgreSQL accepts no writes, and waits for \(awaited)"
    }

    private var awaited: String {
        let silent = members.filter { $0.report == nil }.map(\.host)
        guard members.count > 1 else { return "its server on \(members.map(\.host).joined())" }
        guard hasQuorum else {
            let hosts = silent.count > 1 ? ": \(silent.joined(separator: " or ")) must return" : ""
            return "a quorum of two members\(hosts)"
        }
        guard primary == nil else { return "a standby" }
        let isElectable = candidates.isEmpty || candidates.contains { report(of: $0)?.server != nil }
        guard !isElectable else { return "the election of a primary" }
        return "\(candidates.joined(separator: " or ")), because no other member is known to have all commits"
    }

    private func problems(of member: Member) -> [String] {
        guard let report = member.report else { return [] }
        var found: [String] = []
        guard report.isSlow != true else {
            return isUnknown ? [] : ["the state of PostgreSQL on \(member.host) is unknown: it did not respond in time"]
        }
        if report.server == nil {
            found.append("Patroni on \(member.host) does not respond")
        } else if primary != nil, member.host != primary, !standbys.contains(member.host) {
            found.append(
                "PostgreSQL on \(member.host) is \(report.server?.isReady == true ? "catching up" : member.words)"
            )
        }
        if !report.hasQuorum, hasQuorum || members.count == 1 { found.append("etcd on \(member.host) does not work") }
        if report.figures?.archiveFails == true {
            found.append("PostgreSQL on \(member.host) cannot archive its log, which will fill the disk")
        }
        if report.figures?.discardsLog == true {
            found.append(
                "PostgreSQL on \(member.host) does not archive its log, which a restore to a second needs: "
                    + "run `trivet apply`, and reset `archive_command` if ALTER SYSTEM has set it"
            )
        }
        return found
    }

    private var lackOfTolerance: String? {
        guard members.count > 1 else { return "PostgreSQL runs only on \(members.map(\.host).joined())" }
        let ready = members.count { isReady($0.host) }
        return ready == members.count ? nil : "\(ready) of \(members.count) members of PostgreSQL are ready"
    }
}
