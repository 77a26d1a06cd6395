/// A session on PostgreSQL's primary, as `trivet db top` shows it.
package struct PostgresActivity: Sendable, Equatable, Codable {
    /// Lists the applications' sessions, the longest statement first. Literal values are replaced, because they may be
    /// passwords or personal data.
    package static let query = #"""
        SELECT to_jsonb(ARRAY(SELECT jsonb_build_object('id', pid, 'user', usename, 'database', datname,
          'application', application_name, 'isInTransaction', xact_start IS NOT NULL, 'blockers', pg_blocking_pids(pid),
          'milliseconds', CASE WHEN state = 'active' THEN (1000 * extract(epoch FROM clock_timestamp() - query_start))::bigint END,
          'statement', CASE WHEN state = 'active' THEN regexp_replace(query,
            $p$(\$\w*\$).*$|[eE]'(\\.|[^'\\])*('|\\?$)|'[^']*('|$)|(?<![\w$])\d[\w.]*$p$, '?', 'g') END)
          FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename NOT IN ('postgres', 'trivet_router')
          ORDER BY state <> 'active', query_start));
        """#

    /// The process ID, as `pg_terminate_backend` takes it.
    package var id: Int
    package var user: String
    package var database: String
    package var application: String
    package var isInTransaction: Bool
    /// The sessions whose locks this one waits for.
    package var blockers: [Int]
    /// How long the current statement has been running, or nil if the session is idle.
    package var milliseconds: Int?
    package var statement: String?
}
