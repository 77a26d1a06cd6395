import CSQLite

/// A connection to an SQLite file. It is not safe for concurrent use.
@safe
final class SQLite {
    enum Value {
        case text(String)
        case integer(Int)
        case real(Double?)
    }

    struct Failure: Error, CustomStringConvertible {
        var code: Int32
        var description: String
        var isDamage: Bool { code == SQLITE_CORRUPT || code == SQLITE_NOTADB }

        /// Creates a corruption error from the output of an integrity check.
        static func damage(_ description: String) -> Failure { Failure(code: SQLITE_CORRUPT, description: description) }
    }

    /// One row of a query result. Columns are numbered from 0.
    @safe
    struct Row {
        fileprivate let statement: OpaquePointer

        func text(_ column: Int32) -> String {
            guard let bytes = unsafe sqlite3_column_text(statement, column) else { return "" }
            return unsafe String(cString: bytes)
        }

        func integer(_ column: Int32) -> Int { Int(unsafe sqlite3_column_int64(statement, column)) }

        func real(_ column: Int32) -> Double? {
            guard unsafe sqlite3_column_type(statement, column) != SQLITE_NULL else { return nil }
            return unsafe sqlite3_column_double(statement, column)
        }
    }

    private let connection: OpaquePointer

    /// Opens the database, and creates the file if it is missing.
    init(path: String) throws {
        var opened: OpaquePointer?
        let code = unsafe sqlite3_open(path, &opened)
        guard let connection = unsafe opened else {
            throw Failure(code: code, description: "SQLite ran out of memory while opening \(path)")
        }
        // Store the handle before checking for errors, so that `deinit` closes it.
        unsafe self.connection = connection
        guard code == SQLITE_OK else { throw failure(code) }
        unsafe sqlite3_busy_timeout(connection, 5000)
    }

    deinit { unsafe sqlite3_close_v2(connection) }

    /// Runs one or more SQL statements without parameters.
    func run(script: String) throws {
        let code = unsafe sqlite3_exec(connection, script, nil, nil, nil)
        guard code == SQLITE_OK else { throw failure(code) }
    }

    func run(_ statement: String, _ values: Value...) throws { _ = try query(statement, values) { _ in } }

    func rows<Result>(_ statement: String, _ values: Value..., as read: (Row) -> Result) throws -> [Result] {
        try query(statement, values, read)
    }

    /// Runs `body` in a transaction, and rolls back if it throws.
    func transaction<Result>(_ body: () throws -> Result) throws -> Result {
        try run(script: "BEGIN IMMEDIATE")
        do {
            let result = try body()
            try run(script: "COMMIT")
            return result
        } catch {
            try? run(script: "ROLLBACK")
            throw error
        }
    }

    private func query<Result>(_ text: String, _ values: [Value], _ read: (Row) -> Result) throws -> [Result] {
        var prepared: OpaquePointer?
        let code = unsafe sqlite3_prepare_v2(connection, text, -1, &prepared, nil)
        guard code == SQLITE_OK, let statement = unsafe prepared else { throw failure(code) }
        defer { unsafe sqlite3_finalize(statement) }
        for (index, value) in values.enumerated() { unsafe bind(value, at: Int32(index + 1), of: statement) }
        var results: [Result] = []
        while true {
            switch unsafe sqlite3_step(statement) {
            case SQLITE_ROW: results.append(read(unsafe Row(statement: statement)))
            case SQLITE_DONE: return results
            case let code: throw failure(code)
            }
        }
    }

    private func bind(_ value: Value, at place: Int32, of statement: OpaquePointer) {
        switch value {
        case .text(let text):
            // -1 is SQLITE_TRANSIENT, which makes SQLite copy the string.
            let copying = unsafe unsafeBitCast(-1, to: sqlite3_destructor_type.self)
            unsafe sqlite3_bind_text(statement, place, text, -1, copying)
        case .integer(let number): unsafe sqlite3_bind_int64(statement, place, Int64(number))
        case .real(let number?): unsafe sqlite3_bind_double(statement, place, number)
        case .real(nil): unsafe sqlite3_bind_null(statement, place)
        }
    }

    private func failure(_ code: Int32) -> Failure {
        Failure(code: code & 0xff, description: unsafe String(cString: sqlite3_errmsg(connection)))
    }
}
