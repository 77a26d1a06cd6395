import Planning

/// Ends a backup job. ``BackupRecord/problem`` explains the status to the operator.
package struct JobFailure: Error, Sendable, Codable {
    /// One of ``BackupCommands/Status``, or the exit status of the program that failed.
    package var status: Int
    /// The cause, unless the status says it all or the job's log already has it.
    package var words: String

    init(_ status: Int, _ words: String = "") {
        self.status = status
        self.words = words
    }

    init(_ words: String) { self.init(1, words) }

    /// Converts any error.
    ///
    /// - Parameter status: replaces the error's own status.
    init(_ error: any Error, status: Int? = nil) {
        self = error as? JobFailure ?? JobFailure("\(Failure.of(error, while: "the job"))")
        self.status = status ?? self.status
    }

    /// Throws unless a program has succeeded.
    static func check(_ status: Int32, words: @autoclosure () -> String = "") throws {
        if status != 0 { throw JobFailure(Int(status), words()) }
    }

    /// Runs `body`, and gives any error of it this status.
    static func reporting<Value>(_ status: Int, _ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch { throw JobFailure(error, status: status) }
    }
}
