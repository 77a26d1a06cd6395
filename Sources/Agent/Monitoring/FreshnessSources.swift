import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// When a file, a page or a table last changed.
struct FreshnessSources: Sendable {
    struct Unreadable: Error, CustomStringConvertible { var description: String }

    func time(of watch: FreshnessWatch) async throws -> Int {
        switch watch.source {
        case .file(let volume, let path): try await file("\(VolumeConfig.root)/volumes/\(volume)/\(path)")
        case .page(let address, let value): try await page(address, value)
        case .query(let database, let sql): try await query(database, sql, watch.user ?? "")
        }
    }

    /// By a program of its own: files that hang hold nobody else up.
    private func file(_ path: String) async throws -> Int {
        let result = try await Shell.run(Command("stat", ["-L", "-c", "%Y", "--", path], timeout: 5))
        guard result.succeeded, let time = result.lines.first.flatMap({ Int($0) }) else {
            throw Unreadable(description: Planning.Failure.tail(result.errors, lines: 1))
        }
        return time
    }

    private func page(_ address: String, _ value: String?) async throws -> Int {
        let options = ["-fL", "--max-filesize", "\(Self.longest)"] + (value == nil ? ["--head"] : [])
        return try Self.time(of: value, in: try await Shell.run(Self.curl(options, address, seconds: 10)))
    }

    /// As nobody.
    private static func curl(_ options: [String], _ address: String, seconds: Int) -> Command {
        let asNobody = ["--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs", "curl", "-sS"]
        let arguments = asNobody + ["--max-time", "\(seconds)"] + options + ["--", address]
        return Command("setpriv", arguments, timeout: Double(seconds + 5))
    }

    /// Why a page does not answer, in curl's words.
    ///
    /// - Parameter internalNames: of pages with a certificate of the estate's own authority.
    static func silence(of address: String, internalNames: [String]) async -> String? {
        let isInternal = URL(string: address)?.host().map(internalNames.contains) ?? false
        let trust = isInternal ? ["--cacert", MonitoringSystem.authority] : []
        return (try? await Shell.run(curl(["--output", "/dev/null"] + trust, address, seconds: 3))).flatMap(silence)
    }

    /// `curl: (60) SSL certificate problem: certificate has expired`, and lines of advice.
    static func silence(_ result: CommandResult) -> String? {
        if result.succeeded { return "answers, and did not in time" }
        let words = result.errors.split(separator: "\n").first { $0.hasPrefix("curl: (") }
        return words.flatMap { $0.split(separator: ")", maxSplits: 1).last }.map { String($0.drop { $0 == " " }) }
    }

    /// - Parameter value: the path to a time in its JSON; nil for its header.
    static func time(of value: String?, in result: CommandResult) throws -> Int {
        guard result.succeeded else { throw Unreadable(description: Planning.Failure.tail(result.errors, lines: 1)) }
        // curl knows no limit for an answer that does not say how long it is.
        guard result.output.utf8.count <= Self.longest else {
            throw Unreadable(description: "it answers more than \(Self.longest / 1_000_000) MB")
        }
        let text = value.map { Self.value($0, in: result.output) } ?? Self.lastModified(result.lines)
        guard let text, let time = Self.time(text) else {
            throw Unreadable(description: value.map { "there is no time at \($0)" } ?? "it has no Last-Modified")
        }
        return time
    }

    private static let longest = 1_000_000

    private func query(_ database: String, _ sql: String, _ user: String) async throws -> Int {
        let login = "--defaults-file=\(DatabaseNames.client(user))"
        let command = Command("mariadb", [login, "-BN", database, "-e", Self.statements(sql)], timeout: 10)
        let result = try await Shell.run(command)
        guard result.succeeded, let text = result.lines.first else {
            throw Unreadable(description: Planning.Failure.tail(result.errors, lines: 1))
        }
        guard let time = Self.time(text) else { throw Unreadable(description: "`\(text)` is no time") }
        return time
    }

    /// MariaDB gives a `TIMESTAMP` in the zone of the session, which is the host's unless it is told another.
    static func statements(_ sql: String) -> String {
        "SET time_zone = '+00:00'; SET STATEMENT max_statement_time = 5 FOR \(sql)"
    }

    static func lastModified(_ lines: [String]) -> String? {
        lines.last { $0.lowercased().hasPrefix("last-modified:") }.map { line in
            String(line.drop { $0 != ":" }.dropFirst().drop { $0 == " " }.prefix { $0 != "\r" })
        }
    }

    /// `run.time` in `{"run":{"time":…}}`.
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
