import Logging
import NIOCore

/// Keeps a connection to one member of PostgreSQL, and asks it whether it is the primary.
final class MemberRoleWatch {
    /// Returns the timeline of a primary in hexadecimal, and NULL on a standby.
    private static let roleQuery =
        "SELECT CASE WHEN NOT pg_is_in_recovery() THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END"
    private static let reconnectionPause = TimeAmount.milliseconds(300)
    /// The milliseconds after which a connection to a silent host is given up. Retransmissions would otherwise become
    /// so rare that the host's return is noticed minutes late.
    private static let unacknowledgedTimeout: SocketOptionValue = 10_000

    let address: String
    private let logger: Logger
    /// Receives the member's timeline if it is a primary, and nil otherwise.
    private let onRole: (Int?) -> Void
    private(set) var connection: MonitorConnection?
    private var isConnecting = false
    private var isStopped = false
    private var lastAttempt = NIODeadline.distantPast
    private var lastProblem: String?

    init(address: String, logger: Logger, onRole: @escaping (Int?) -> Void) {
        self.address = address
        self.logger = logger
        self.onRole = onRole
    }

    /// Asks for the member's role, or connects to it first. It does nothing while a response is outstanding.
    func poll(with dialer: PostgresDialer) {
        guard connection == nil else { return askForRole() }
        guard !isConnecting, .now() > lastAttempt + Self.reconnectionPause else { return }
        isConnecting = true
        lastAttempt = .now()
        dialer.connect(to: address) { [self] result in
            isConnecting = false
            do { try adopt(result.get()) } catch { disconnected("\(error)") }
        }
    }

    func stop() {
        isStopped = true
        connection?.close()
    }

    private func adopt(_ channel: any Channel) throws {
        guard !isStopped else { return channel.close(promise: nil) }
        try channel.syncOptions?.setOption(.tcpOption(.unacknowledgedTimeout), value: Self.unacknowledgedTimeout)
        let opened = MonitorConnection(channel, onLogin: askForRole, onClose: disconnected)
        try channel.pipeline.syncOperations.addHandler(opened)
        connection = opened
    }

    private func askForRole() {
        guard let connection, !connection.isBusy else { return }
        connection.query(Self.roleQuery) { [self] outcome in
            guard !isStopped, case .value(let timeline) = outcome else { return }
            lastProblem = nil
            onRole(Int(timeline, radix: 16))
        }
    }

    private func disconnected(_ reason: String) {
        connection = nil
        guard !isStopped else { return }
        if reason != lastProblem {
            logger.warning("a member does not respond", metadata: ["address": "\(address)", "cause": "\(reason)"])
        }
        lastProblem = reason
        onRole(nil)
    }
}
