import Escaping
package import Planning

/// Looks up where a host name leads, at the servers of its zone.
package struct NameRecords: Sendable {
    private static let file = ShellFile(PackageResources.records_sh)

    private let run: @Sendable (Command) async throws -> CommandResult

    package init(run: @escaping @Sendable (Command) async throws -> CommandResult) { self.run = run }

    /// Returns a name's addresses and aliases, or nil while its servers disagree or do not respond.
    ///
    /// - Parameter known: the last result. One server is enough to confirm it.
    package func records(of name: String, known: Set<String>?) async -> Set<String>? {
        if let known, await follow(name, asksAll: false) == known { return known }
        return await follow(name, asksAll: true)
    }

    private func follow(_ name: String, asksAll: Bool, depth: Int = 0) async -> Set<String>? {
        let lookup = Self.file.call("records", [name, asksAll ? "no" : "yes"], shell: ["sh"], timeout: 30)
        guard let result = try? await run(lookup), result.succeeded else { return nil }
        let answers = Set(result.output.splitBytes(at: "\n", keepingEmpty: true).dropLast())
        guard answers.count == 1, let records = answers.first.map({ Set($0.splitBytes(at: " ")) }) else { return nil }
        // A server follows an alias only within its own zone.
        guard records.count == 1, let alias = records.first, alias.hasByteSuffix("."), !alias.hasBytePrefix("-"),
            !alias.hasBytePrefix("+"), !alias.hasBytePrefix("@"), depth < 4
        else { return records }
        return await follow(String(alias.dropLast()), asksAll: asksAll, depth: depth + 1)
    }
}
