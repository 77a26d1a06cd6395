import Escaping
import Estate
package import Planning

/// The databases and users of removed stacks in one engine. They stay in place with a mark in their SQL comment, which
/// replicates with them and ends with them. See docs/internals/apply.md, "Removing a stack".
package struct DatabaseTrash: Sendable {
    package enum Engine: String, Sendable, Codable {
        case mariadb = "MariaDB"
        case postgres = "PostgreSQL"
    }

    /// A database or a user.
    package struct Object: Sendable, Hashable, Codable, CustomStringConvertible {
        package var engine: Engine
        package var name: String
        package var isUser: Bool

        package init(_ engine: Engine, _ name: String, isUser: Bool = false) {
            self.engine = engine
            self.name = name
            self.isUser = isUser
        }

        package var description: String { "the \(engine.rawValue) \(isUser ? "user" : "database") \(name.visible)" }
    }

    package struct Mark: Sendable, Equatable {
        private static let prefix = "trivet-removed"

        package var stack: String
        /// The Unix time at which the removal began. It tells removals of the same name apart.
        package var removal: Int
        /// The Unix time from which the agents may delete the object.
        package var until: Int

        package init(stack: String, removal: Int, until: Int) {
            self.stack = stack
            self.removal = removal
            self.until = until
        }

        /// Parses a comment, which an application may have written.
        init?(comment: String) {
            let words: [String] = comment.splitBytes(at: " ")
            guard words.count >= 4, words[0] == Self.prefix, Names.isStack(words[1]), let removal = Int(words[2]),
                let until = Int(words[3])
            else { return nil }
            self.init(stack: words[1], removal: removal, until: until)
        }

        var comment: String { "\(Self.prefix) \(stack) \(removal) \(until)" }
    }

    /// An object that exists on the server, whether or not it is in the trash.
    package struct Entry: Sendable, Equatable {
        package var object: Object
        package var mark: Mark?
        /// Whether the user can log in, or the database has a user. A mark then has no effect.
        package var isInUse: Bool

        package init(_ object: Object, mark: Mark? = nil, isInUse: Bool = true) {
            self.object = object
            self.mark = mark
            self.isInUse = isInUse
        }

        package var isInTrash: Bool { mark != nil && !isInUse }
    }

    package let engine: Engine
    private let login: PostgresLogin
    private let run: CommandRunner

    package init(
        _ engine: Engine,
        login: PostgresLogin = PostgresLogin(),
        run: @escaping @Sendable (Command) async throws -> CommandResult
    ) {
        self.engine = engine
        self.login = login
        self.run = run
    }

    private var postgres: PostgresClient { PostgresClient(login, run: run) }

    /// Lists the databases, and then the users. A standby of PostgreSQL lists nothing.
    package func entries() async throws -> [Entry] {
        Self.parse(try await query(TrashStatements.listing(engine), within: 30), of: engine)
    }

    /// Marks a database or a user. A MariaDB user owns nothing and an apply can create it again, so it is dropped.
    package func put(_ object: Object, _ mark: Mark) async throws { try await query(TrashStatements.put(object, mark)) }

    /// Removes the mark. The next apply lets the users log in again.
    package func takeOut(_ object: Object) async throws { try await query(TrashStatements.takeOut(object)) }

    package func drop(_ object: Object) async throws {
        if object.isUser { return try await postgres.drop(role: object.name) }
        if engine == .postgres { return try await postgres.drop(database: object.name) }
        try await query(DatabaseStatements.drop(database: object.name), within: DatabaseCommands.longWorkTimeout)
    }

    /// Returns the marked entries whose time is over. Databases come first, because a user may own one.
    package static func due(among entries: [Entry], now: Int) -> [Entry] {
        let all: [Entry] = entries.filter { ($0.mark?.until ?? Int.max) <= now }
        return all.filter { !$0.object.isUser } + all.filter { $0.object.isUser }
    }

    static func parse(_ lines: [String], of engine: Engine) -> [Entry] {
        lines.compactMap { (line: String) -> Entry? in
            let words: [String] = line.splitBytes(at: " ", keepingEmpty: true)
            guard words.count >= 3, let name = decode(words[2]) else { return nil }
            let comment: String = words.dropFirst(3).first.flatMap { decode($0) } ?? ""
            let object = Object(engine, name, isUser: words[0] == "user")
            return Entry(object, mark: Mark(comment: comment), isInUse: words[1] != "0")
        }
    }

    private static func decode(_ hex: String) -> String? {
        Digits.bytes(fromHex: hex.utf8).map { String(decoding: $0, as: UTF8.self) }
    }

    @discardableResult
    private func query(_ sql: String, within seconds: Int = 120) async throws -> [String] {
        guard engine == .mariadb else { return try await postgres.query(sql, within: Double(seconds)) }
        let result = try await run(DatabaseCommands.run(within: seconds, Secret(sql)))
        guard result.succeeded else {
            let words: String = Failure.tail(result.errors, lines: 4)
            throw Failure(.refused, "MariaDB rejected the statement", words: words, next: "trivet db status")
        }
        return result.lines
    }
}
