import Escaping

/// Adapts the output of `mariadb-dump` to the server that loads it. It performs no I/O.
package struct DumpEditor: Sendable {
    package enum Edit: Sendable {
        /// Gives views and stored programs to an account, which must be quoted for SQL.
        case definer(String)
        /// Keeps events from writing to a copy.
        case disabledEvents
        /// Converts the sequences and tables that Galera cannot replicate.
        case forGalera
        /// Replaces the default collation of MySQL 8 outside tables, and a comment that MariaDB would ignore.
        case fromMySQL
        /// Leaves out the statements that drop routines and events, so that only missing ones are created.
        case keptPrograms
    }

    private static let localEngines = [") ENGINE=MyISAM", ") ENGINE=Aria", ") ENGINE=MEMORY"]
    private static let programDrops: [String] = ["FUNCTION", "PROCEDURE", "EVENT", "PACKAGE", "PACKAGE BODY"].flatMap {
        (kind: String) -> [String] in
        ["", "/*!50003 ", "/*!50106 "].map { "\($0)DROP \(kind) IF EXISTS `" }
    }

    private let edits: [Edit]
    private var splitter = DumpLine.Splitter()
    private var isAtFirstLine = true
    /// The comment with the dump's position in the binary log, or an empty string.
    package private(set) var position = ""

    package init(_ edits: [Edit] = []) { self.edits = edits }

    /// Reads the next part of the dump, and returns the bytes to pass on.
    package mutating func read(_ bytes: [UInt8]) -> [UInt8] {
        var sql: [UInt8] = []
        for line in splitter.split(bytes) {
            // Older clients reject the line that turns on the sandbox.
            let isSandbox = isAtFirstLine && line.isEnd && line.contains("sandbox")
            isAtFirstLine = false
            guard !isSandbox else { continue }
            guard line.isStart, line.bytes.first != UInt8(ascii: "("), !line.starts(with: "INSERT ") else {
                sql += line.bytes
                continue
            }
            if position.isEmpty, line.starts(with: "-- CHANGE MASTER TO MASTER_LOG_FILE") {
                position = String(decoding: line.bytes.dropLast().prefix(1000), as: UTF8.self)
            }
            var text = Array(line.bytes)
            for edit in edits { Self.apply(edit, to: &text, of: line) }
            sql += text
        }
        return sql
    }

    /// The bytes to pass on after the last part.
    package var ending: [UInt8] { splitter.pending }

    private static func apply(_ edit: Edit, to text: inout [UInt8], of line: DumpLine) {
        switch edit {
        case .definer(let account):
            guard line.starts(withAnyOf: ["/*!5", "CREATE DEFINER"]), let found = Definer(in: text[...]) else { return }
            text = found.replaced(by: account)
        case .disabledEvents:
            guard line.starts(with: "/*!50106 CREATE") else { return }
            replace(" PRESERVE ENABLE ", by: " PRESERVE DISABLE ON SLAVE ", in: &text)
        case .forGalera:
            if line.starts(with: "CREATE SEQUENCE ") {
                for digit in 0...9 { replace(" cache \(digit)", andValue: true, by: " nocache", in: &text) }
            } else if line.starts(withAnyOf: localEngines) {
                for option in [" ROW_FORMAT=", " PAGE_CHECKSUM=", " TRANSACTIONAL="] {
                    replace(option, andValue: true, by: "", in: &text)
                }
            } else {
                return
            }
            replace("ENGINE=", andValue: true, by: "ENGINE=InnoDB", in: &text)
        case .fromMySQL:
            if line.starts(withAnyOf: ["CREATE DATABASE", "ALTER DATABASE", "/*!5"]) {
                replace("_0900_ai_ci", by: "_unicode_ci", in: &text)
            }
            if line.starts(with: "  `") { replace("/*!80023 INVISIBLE */", by: "INVISIBLE", in: &text) }
        case .keptPrograms:
            if line.starts(withAnyOf: programDrops) { text = [] }
        }
    }

    /// Replaces the first occurrence of `old`.
    ///
    /// - Parameter andValue: whether the word or number that follows it is replaced too.
    private static func replace(_ old: String, andValue: Bool = false, by new: String, in text: inout [UInt8]) {
        guard let found = text.firstRange(of: Array(old.utf8)) else { return }
        let value = text[found.upperBound...].prefix { andValue && ($0.isAlphanumeric || $0 == UInt8(ascii: "_")) }
        let end = value.endIndex
        text.replaceSubrange(found.lowerBound..<end, with: new.utf8)
    }
}
