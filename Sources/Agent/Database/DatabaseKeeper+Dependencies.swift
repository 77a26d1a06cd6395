import Hosts
import Planning
import Systems

extension DatabaseKeeper {
    /// The commands and probes that the keeper uses. Tests replace them.
    struct Dependencies: Sendable {
        var run: @Sendable (Command) async throws -> CommandResult = { try await Shell.run($0) }
        var look: @Sendable () async -> HostDatabase? = { try? await MemberLook().read() }
        /// The server's process; nil when there is none. Asked every second, so it must cost nothing.
        var pulse: @Sendable () -> Int? = { ServerPulse.read() }
        /// The state that each other member reports. Members that do not respond are left out.
        var others: @Sendable () async -> [String: HostDatabase]
        /// Asks a member for its vote; nil when it does not answer.
        var ask: @Sendable (String, DatabaseVoteRequest) async -> DatabaseVote?
        /// The member that the routers write to, where that is known.
        var writer: @Sendable () async -> String? = { nil }
        /// Has them write to another.
        var makeWay: @Sendable () async -> Void = {}
        /// Bytes that are free where the data lies; asked every second.
        var room: @Sendable () -> Int? = { nil }
        /// Whether the host's router finds that its member holds up the others.
        var holdsUp: @Sendable () -> Bool = { false }
        /// The slow statement of this moment. It gives up quickly, because the status waits for it.
        var statement: @Sendable () async -> SlowStatement? = { nil }
        /// Whether a look is held up by a long crash recovery.
        var isRecovering: @Sendable () -> Bool = { false }
    }
}
