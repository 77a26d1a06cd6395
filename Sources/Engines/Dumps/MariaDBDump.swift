/// The dump of a MariaDB or MySQL server, as `mariadb-dump --databases` writes it.
///
/// Only tables and rows are loaded beside the current data. A trigger, view or event may name the real database, so it
/// could act on the current data.
struct MariaDBDump: DumpDialect {
    private enum Statement: CaseIterable {
        /// A setting of the session, which the tables and the code both need.
        case setting
        case createDatabase, use
        /// A statement that drops a database or table.
        case drop
        case table, rows
        /// Another statement that fills a table or sequence.
        case filling
        /// A view, or any statement that is not known to be harmless.
        case code
        /// Triggers, routines or events between two `DELIMITER` lines.
        case program
        case comment
        /// A statement that locks a table for its rows. It is never loaded, because MariaDB then refuses the rows of a
        /// table that uses a sequence.
        case lock

        init(startedBy line: DumpLine) {
            let known = Self.allCases.first { line.starts(withAnyOf: $0.starts) }
            self = known ?? (line.isSetting ? .setting : .code)
        }

        private var starts: [String] {
            switch self {
            case .setting, .code: []
            case .createDatabase: ["CREATE DATABASE "]
            case .use: ["USE "]
            case .drop: ["/*!40000 DROP DATABASE ", "DROP TABLE ", "DROP SEQUENCE "]
            case .table: ["CREATE TABLE "]
            case .rows: ["INSERT ", "REPLACE "]
            case .filling: ["CREATE SEQUENCE ", "DO SETVAL(", "SELECT SETVAL(", "/*!40000 ALTER TABLE "]
            case .lock: ["LOCK TABLES ", "UNLOCK TABLES"]
            case .program: ["DELIMITER "]
            case .comment: ["--", "\n"]
            }
        }
    }

    private let mode: DumpFilter.Mode
    /// The statement that is being read, or nil between statements.
    private var current: Statement?
    private var rowCounter = RowCounter()

    init(mode: DumpFilter.Mode) { self.mode = mode }

    mutating func read(_ line: DumpLine, into output: inout DumpOutput) {
        let statement = current ?? Statement(startedBy: line)
        if current == nil { count(statement, startedBy: line, in: &output.contents) }
        if statement == .rows { output.contents.rows += rowCounter.count(in: line.bytes) }
        if mode == .beside {
            divide(line, of: statement, into: &output)
        } else if statement != .lock, mode != .schema || statement != .rows {
            output.sql += line.bytes
        }
        current = Self.ends(statement, line) ? nil : statement
    }

    private static func ends(_ statement: Statement, _ line: DumpLine) -> Bool {
        switch statement {
        case .comment, .setting: line.isEnd
        case .program: line.equals("DELIMITER ;")
        default: line.ends(with: ";") || line.ends(with: "; ")
        }
    }

    private mutating func count(_ statement: Statement, startedBy line: DumpLine, in contents: inout DumpContents) {
        switch statement {
        case .createDatabase: contents.databases.append(line.identifier.unquoted(by: "`"))
        case .table: contents.tables += 1
        case .rows: rowCounter = RowCounter()
        case .code, .program: contents.hasCode = true
        default: break
        }
    }

    /// Sends a line to the temporary databases, or holds it back for the swap.
    private func divide(_ line: DumpLine, of statement: Statement, into output: inout DumpOutput) {
        switch statement {
        case .table, .rows, .filling: output.sql += line.bytes
        case .code, .program: output.contents.deferred += line.bytes
        case .setting:
            output.sql += line.bytes
            output.contents.deferred += line.bytes
        case .createDatabase:
            let options = line.bytes[line.identifier.endIndex...]
            output.sql += Array("CREATE DATABASE \(output.contents.temporaryName)".utf8) + options
            output.write("USE \(output.contents.temporaryName);")
            output.contents.deferred += Array("ALTER DATABASE ".utf8) + line.identifier + options
        case .use: output.contents.deferred += line.bytes
        case .drop, .comment, .lock: break
        }
    }
}

extension DumpLine {
    /// Whether the line sets a variable or commits. Such a statement may stand in a comment for newer servers, as in
    /// `/*!40101 SET … */`.
    fileprivate var isSetting: Bool {
        let versioned = starts(withAnyOf: ["/*!", "/*M!"]) ? bytes.drop { $0 != UInt8(ascii: " ") }.dropFirst() : bytes
        let statement = DumpLine(bytes: versioned, isStart: true)
        return statement.starts(withAnyOf: ["SET ", "set ", "COMMIT;", "commit;", "enable the sandbox mode"])
    }

    /// The first name in backticks, with them.
    var identifier: ArraySlice<UInt8> {
        let backtick = UInt8(ascii: "`")
        var isQuoted = false
        return bytes.drop { $0 != backtick }.prefix { byte in
            if byte == backtick { isQuoted.toggle() }
            return isQuoted || byte == backtick
        }
    }
}

/// Counts the rows of one `INSERT` statement, which may arrive in pieces.
private struct RowCounter {
    private var quote: UInt8?
    private var isEscaped = false
    private var depth = 0
    /// Whether the last byte outside quotes closed a parenthesis at the outermost level.
    private var isAfterList = false

    /// A row is a list in parentheses that a comma or semicolon follows. The list of columns is followed by a space.
    mutating func count(in bytes: ArraySlice<UInt8>) -> Int {
        var rows = 0
        for byte in bytes {
            if isEscaped {
                isEscaped = false
            } else if let quote {
                isEscaped = quote != UInt8(ascii: "`") && byte == UInt8(ascii: "\\")
                if byte == quote { self.quote = nil }
            } else {
                if isAfterList, byte == UInt8(ascii: ",") || byte == UInt8(ascii: ";") { rows += 1 }
                readUnquoted(byte)
            }
        }
        return rows
    }

    private mutating func readUnquoted(_ byte: UInt8) {
        switch byte {
        case UInt8(ascii: "'"), UInt8(ascii: "`"): quote = byte
        case UInt8(ascii: "("): depth += 1
        case UInt8(ascii: ")"): depth -= 1
        default: break
        }
        isAfterList = depth == 0 && byte == UInt8(ascii: ")")
    }
}
