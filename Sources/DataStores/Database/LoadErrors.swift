import Escaping
import Synchronization

/// Reads the MariaDB client's standard error, where each error follows its statement between two lines of dashes.
final class LoadErrors: Sendable {
    enum Tolerance: Sendable {
        case nothing
        /// Skips views and triggers that refer to something missing. MariaDB keeps them after a column that they use is
        /// dropped, but refuses to create them again. That must not prevent restoring a backup's tables.
        case outdatedObjects
        /// Skips every statement that fails, so the caller must check the result.
        case anything
    }

    private struct State {
        var lastLines: [String] = []
        /// The beginning of the latest statement.
        var statement = ""
        var isInStatement = false
        var fatalError: String?
    }

    private static let missing: Set<Int> = [1049, 1054, 1142, 1143, 1146, 1305, 1356, 1370, 1449, 1630]
    private static let alreadyThere: Set<Int> = [1050, 1304, 1359, 1537]

    private let tolerance: Tolerance
    private let warn: @Sendable (String) -> Void
    private let state = Mutex(State())

    init(tolerating tolerance: Tolerance, warn: @escaping @Sendable (String) -> Void) {
        self.tolerance = tolerance
        self.warn = warn
    }

    func read(_ line: String) {
        guard !line.isEmpty else { return }
        let code: Int? = line.hasBytePrefix("ERROR ") ? Int(line.trimmingBytePrefix("ERROR ").bytes(before: " ")) : nil
        state.withLock { state in
            state.lastLines = Array(state.lastLines.suffix(7)) + [String(line.prefix(1000))]
            if line == "--------------" {
                state.isInStatement.toggle()
                if state.isInStatement { state.statement = "" }
            } else if state.isInStatement, code == nil {
                if state.statement.utf8.count <= 1000 { state.statement += "\(line.prefix(1000)) " }
            } else if line.hasBytePrefix("ERROR"), state.fatalError == nil {
                state.fatalError = judge(line, code: code ?? 0, of: state.statement)
                state.statement = ""
            }
        }
    }

    /// Throws once the client has gone on after an error that is not tolerated.
    func check() throws {
        if let error = state.withLock({ $0.fatalError }) { throw JobFailure(error) }
    }

    /// Throws unless the client, which has ended, has succeeded.
    func check(status: Int32) throws {
        try check()
        let last = state.withLock { $0 }
        // Dashes in a statement could have hidden its error.
        let isUnclear = tolerance == .outdatedObjects && last.isInStatement
        try JobFailure.check(status == 0 && isUnclear ? 1 : status, words: last.lastLines.joined(separator: "\n"))
    }

    /// Returns the error if the client must be stopped for it.
    private func judge(_ error: String, code: Int, of statement: String) -> String? {
        switch tolerance {
        case .nothing: break
        case .anything: if !Self.alreadyThere.contains(code) { warn(error) }
        case .outdatedObjects:
            guard Self.missing.contains(code), let object = Self.object(createdBy: statement) else { return error }
            warn("the \(object) was not restored: \(error.bytes(after: ": ") ?? error)")
        }
        return nil
    }

    /// Names the view or trigger. A dump spreads the clauses of each over three comments for newer servers.
    private static func object(createdBy statement: String) -> String? {
        let clauses = statement.splitBytes(at: "/*!", maxSplits: 3, keepingEmpty: true)
        guard clauses.count == 4, clauses[0].isEmpty else { return nil }
        if clauses[1].hasBytePrefix("50001 CREATE ALGORITHM="), clauses[3].hasBytePrefix("50001 VIEW `") {
            return "view \(clauses[3].trimmingBytePrefix("50001 VIEW `").bytes(before: "`"))"
        }
        let words = clauses[3].splitBytes(at: " ")
        guard clauses[1].hasBytePrefix("50003 CREATE*/"), clauses[2].hasBytePrefix("50017 "), words.count > 2 else {
            return nil
        }
        return "trigger \(words[2])"
    }
}
