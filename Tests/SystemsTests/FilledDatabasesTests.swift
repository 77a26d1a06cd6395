import Escaping
import FoundationEssentials
import Planning
import Synchronization
import Testing

@testable import Systems

/// The server's databases whose names start with `empty` are empty, and the one called `broken` refuses connections.
final class FilledDatabasesTests: Sendable {
    private let scripts = Mutex<[String]>([])

    private func filled(among names: [String]) async throws -> [String] {
        let listing = String(decoding: try JSONEncoder().encode(names), as: UTF8.self)
        let client = PostgresClient(PostgresLogin()) { (command: Command) in
            let script: String = command.input ?? ""
            self.scripts.withLock { $0.append(script) }
            if script.hasBytePrefix(PostgresStatements.openDatabases) {
                return CommandResult(status: 0, output: listing)
            }
            return Self.answer(command)
        }
        return try await client.filledDatabases()
    }

    private static func answer(_ command: Command) -> CommandResult {
        let lines: [String] = (command.input ?? "").splitBytes(at: "\n")
        let connected: [String] = lines.compactMap { $0.bytes(after: "\\connect \"")?.bytes(before: "\"") }
        let first: [String] = command.arguments.compactMap { $0.bytes(after: "PGDATABASE=") }
        let visited: [String] = connected.isEmpty ? first : connected
        guard !visited.contains("broken") else { return CommandResult(status: 2) }
        let answers: [String] = visited.map { $0.hasBytePrefix("empty") ? "true\n" : "false\n" }
        return CommandResult(status: 0, output: answers.joined())
    }

    @Test func `many databases share a few clients`() async throws {
        let names: [String] = (1...51).map { "shop_\($0)" }
        let found = try await filled(among: ["empty"] + names)
        #expect(found == names)
        let clients: Int = scripts.withLock { $0.count }
        #expect(clients == 4)
    }

    @Test func `a database that cannot be read is listed, and does not affect the others`() async throws {
        let found = try await filled(among: ["broken", "empty", "shop"])
        #expect(found == ["broken", "shop"])
    }

    @Test func `an unusual name never becomes part of a script`() async throws {
        let names: [String] = ["host=odd", "-odd", "odd\" \\! id"]
        let found = try await filled(among: names + ["empty odd"])
        #expect(found == names)
        let all: String = scripts.withLock { $0.joined() }
        #expect(!all.containsBytes("odd"))
    }
}
