import FoundationEssentials
import Hosts
import Planning

/// The estate's memory of an application's move. It lies outside the link's directory, so that it outlasts `--finish`.
struct MoveRecord: Sendable, Codable, Equatable {
    /// The side that does not run the application, as Trivet has left it.
    struct IdleSide: Sendable, Codable, Equatable {
        var side: MoveSide
        var volumes: [String]
        /// The time of Trivet's last write by that side's clock. It is nil during a copy, and after an interrupted one.
        var time: Double?
        /// The checksums by database name. A database has none while it is a replica.
        var checksums: [String: TableChecksums] = [:]
        /// The databases that may hold more than a copy, because a move has failed. The next move keeps their tables.
        var unproven: Set<String>?
    }

    /// Whether the application has moved into the estate, and has not moved back.
    var hasMoved = false
    var idle: IdleSide?
    /// The old copy as it was when the operator accepted its changes. A move back still asks about them.
    var reviewed: IdleSide?
    /// The old server's responses before the move, by the host name and path of each front page.
    var frontPages: [String: PageHead]?

    /// The state against which the watch compares the old copy, or nil if an earlier release has moved the application.
    var oldCopy: IdleSide? {
        guard let idle, idle.side == .oldServer else { return reviewed }
        guard let time = idle.time, let reviewed, time <= reviewed.time ?? 0 else { return idle }
        return reviewed
    }
}

extension MoveContext {
    private var recordPath: String { "\(home)_\(request.app).record" }

    /// The stored record. A damaged one counts as missing, which makes all data on the target count as foreign.
    var record: MoveRecord {
        HostFile.read(recordPath).flatMap { try? JSONDecoder().decode(MoveRecord.self, from: Data($0)) } ?? MoveRecord()
    }

    func changeRecord(_ change: (inout MoveRecord) -> Void) throws {
        let stored = record
        var changed = stored
        change(&changed)
        guard changed != stored else { return }
        try HostFile.write(recordPath, Array(try JSONEncoder().encode(changed)), mode: "0600", owner: nil, group: nil)
    }

    /// Records the state of the side that does not run the application.
    func recordIdle(_ side: MoveSide, time: Double?, checksums: [String: TableChecksums] = [:]) throws {
        let volumes = request.plan.folders.map(\.volume)
        try changeRecord { $0.idle = .init(side: side, volumes: volumes, time: time, checksums: checksums) }
    }

    /// Returns the Unix time by a side's own clock, which also dates its files.
    func clock(of side: MoveSide) async throws -> Double {
        let what = "reading the clock of \(title(of: side)) failed"
        let text = try await check(Command("date", ["+%s.%N"]), on: side, what).lines.first ?? ""
        guard let time = Double(text), time.isFinite else {
            throw Failure(.failed, what, words: String(text.prefix(200)), next: Self.again)
        }
        return time
    }
}
