import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import RouterProtocol
import Systems

/// Finds out when a file, a web page or a database table last changed.
struct FreshnessSources: Sendable {
    struct Unreadable: Error, CustomStringConvertible { var description: String }

    func time(of watch: FreshnessWatch) async throws -> Int {
        switch watch.source {
        case .file(let volume, let path):
            try await NewestFile.time(of: path, inVolume: "\(VolumeConfig.root)/volumes/\(volume)")
        case .page(let address, let value): try await page(address, value)
        case .query(let database, let sql) where watch.isPostgres == true:
            try await time(from: Self.postgresQuery(sql, in: database, as: watch.user ?? ""))
        case .query(let database, let sql):
            try await time(from: Self.mariaDBQuery(sql, in: database, as: watch.user ?? ""))
        }
    }

    private func page(_ address: String, _ value: String?) async throws -> Int {
        let options = ["-fL", "--max-filesize", "\(Self.longest)"] + (value == nil ? ["--head"] : [])
        return try Self.time(of: value, in: try await Shell.run(Self.curl(options, address, seconds: 10)))
    }

    /// Builds a curl command that runs as the unprivileged user `nobody`.
    private static func curl(_ options: [String], _ address: String, seconds: Int) -> Command {
        let asNobody = ["--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs", "curl", "-sS"]
        let arguments = asNobody + ["--max-time", "\(seconds)"] + options + ["--", address]
        return Command("setpriv", arguments, timeout: Double(seconds + 5))
    }

    /// Requests a failing page again and returns curl's error message.
    ///
    /// - Parameter internalNames: the host names whose certificates come from the estate's certificate authority.
    static func silence(of address: String, internalNames: [String]) async -> String? {
        let isInternal = URL(string: address)?.host().map(internalNames.contains) ?? false
        let trust = isInternal ? ["--cacert", MonitoringSystem.authority] : []
        return (try? await Shell.run(curl(["--output", "/dev/null"] + trust, address, seconds: 3))).flatMap(silence)
    }

    /// Extracts the message from output such as `curl: (60) SSL certificate problem: certificate has expired`, without
    /// the advice that follows.
    static func silence(_ result: CommandResult) -> String? {
        if result.succeeded { return "responds now, but timed out in the last check" }
        let words = result.errors.split(separator: "\n").first { $0.hasPrefix("curl: (") }
        return words.flatMap { $0.split(separator: ")", maxSplits: 1).last }.map { String($0.drop { $0 == " " }) }
    }

    /// Extracts the time of a page's last change from curl's output, in seconds since 1970.
    ///
    /// - Parameter value: the key path of a timestamp in the JSON response, or nil to use the Last-Modified header.
    static func time(of value: String?, in result: CommandResult) throws -> Int {
        guard result.succeeded else { throw Unreadable(description: Planning.Failure.tail(result.errors, lines: 1)) }
        // Check the size here too, because curl ignores `--max-filesize` for a response without Content-Length.
        guard result.output.utf8.count <= Self.longest else {
            throw Unreadable(description: "the response is larger than \(Self.longest / 1_000_000) MB")
        }
        let text = value.map { Self.value($0, in: result.output) } ?? Self.lastModified(result.lines)
        guard let text, let time = Self.time(text) else {
            throw Unreadable(description: value.map { "no valid timestamp at \($0)" } ?? "no Last-Modified header")
        }
        return time
    }

    private static let longest = 1_000_000

    private static func mariaDBQuery(_ sql: String, in database: String, as user: String) -> Command {
        let options = ["--defaults-file=\(DatabaseNames.client(user))", "-BN", "--default-character-set=utf8mb4"]
        return Command("mariadb", options + [database, "-e", statements(sql)], timeout: 10)
    }

    private static func postgresQuery(_ sql: String, in database: String, as user: String) -> Command {
        let settings = HostFile.json(PostgresRouterSettings.self, at: PostgresRouterSystem.path)
        let login = ["PGHOST": "127.0.0.1", "PGUSER": user, "PGDATABASE": database, "PGCLIENTENCODING": "UTF8"]
        let session = "SET timezone = 'UTC'; SET datestyle = ISO; SET statement_timeout = '5s'; BEGIN READ ONLY"
        return Command(
            "psql",
            ["-XwqAt", "--port=\(PostgresSpec.port)", "--command", session, "--command", sql],
            environment: login.merging(["PGPASSWORD": settings?.passwords[user]?.first ?? ""]) { $1 },
            timeout: 20
        )
    }

    private func time(from command: Command) async throws -> Int {
        let result = try await Shell.run(command)
        guard result.succeeded, let text = result.lines.first else {
            throw Unreadable(description: Planning.Failure.tail(result.errors, lines: 1))
        }
        guard let time = Self.time(text) else { throw Unreadable(description: "`\(text)` is not a valid timestamp") }
        return time
    }

    /// Wraps a query to run in UTC with a time limit. MariaDB returns a `TIMESTAMP` in the session's time zone, which
    /// defaults to the host's.
    static func statements(_ sql: String) -> String {
        "SET time_zone = '+00:00'; SET STATEMENT max_statement_time = 5 FOR \(sql)"
    }

    static func lastModified(_ lines: [String]) -> String? {
        lines.last { $0.lowercased().hasPrefix("last-modified:") }.map { line in
            String(line.drop { $0 != ":" }.dropFirst().drop { $0 == " " }.prefix { $0 != "\r" })
        }
    }

    /// Returns the value at a dotted key path in JSON text, such as `run.time` in `{"run":{"time":…}}`.
    static func value(_ path: String, in text: String) -> String? {
        guard var found = try? JSONDecoder().decode(JSONValue.self, from: Data(text.utf8)) else { return nil }
        for key in path.split(separator: ".") { found = found[String(key)] }
        return switch found {
        case .string(let text): text
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        default: nil
        }
    }
}
