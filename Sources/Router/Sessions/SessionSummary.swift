import NIOCore
import RouterProtocol

/// A summary of one client session and its running statement.
struct SessionSummary: Codable, Sendable {
    var id: UInt32
    var user: String
    var client: String
    var schema: String?
    /// The database member that runs the current statement, or else the member of the session's main connection.
    var member: String?
    /// The running statement, with its literals replaced by `?`.
    var statement: String?
    var milliseconds: Int?
    var isInTransaction: Bool
    var holds: [String]
}

extension Session {
    /// The summary of this session for `GET /v1/sessions` and the slow query log.
    var line: SessionSummary {
        let text = job?.request.getSlice(
            at: (job?.request.readerIndex ?? 0) + 5,
            length: max(0, (job?.request.readableBytes ?? 0) - 5)
        )
        let isText = job?.command == .query || job?.command == .prepare
        let elapsed = job.map { Int((NIODeadline.now() - $0.started).nanoseconds / 1_000_000) }
        return .init(
            id: id,
            user: user?.name ?? "",
            client: client,
            schema: state.schema,
            member: job?.backend?.memberName ?? main?.memberName,
            statement: isText ? text.map { Digest.of($0, mode: state.lexerMode) } : job.flatMap { $0.command?.name },
            milliseconds: elapsed,
            isInTransaction: state.isInTransaction,
            holds: state.untrackedState.names + (state.holdsTables ? ["locked tables"] : [])
        )
    }
}
