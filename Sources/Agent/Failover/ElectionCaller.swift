import Logging
import Planning
import Systems

/// Triggers a leader election on this host's Swarm manager. It looks up the manager's Raft ID in advance, because the
/// lookup needs a leader.
actor ElectionCaller {
    /// After this many failed Raft ID lookups in a row, `trivet status` reports the error and retries become less
    /// frequent.
    private static let toleratedFailures = 5

    private let lead: SwarmLeadership
    private let logger: Logger
    private var raftID: UInt64?
    /// Identifies the node and the Docker process for which `raftID` was looked up.
    private var identified: String?
    private var failures = 0
    /// The reason why this host cannot trigger a Swarm leader election, if any.
    private(set) var refusal: String?

    init(lead: SwarmLeadership, logger: Logger) {
        self.lead = lead
        self.logger = logger
    }

    var pause: Duration { .seconds(failures < Self.toleratedFailures ? 5 : 60) }

    func prepare(for instance: String) async {
        guard instance != identified else { return }
        do {
            raftID = try await lead.identify()
            identified = instance
            failures = 0
            refusal = nil
        } catch {
            let failure = Failure.of(error, while: "looking up the Raft ID")
            logger.warning("cannot trigger Swarm leader elections yet", metadata: ["cause": "\(failure)"])
            guard failure.kind == .refused else { return }
            failures += 1
            if failures >= Self.toleratedFailures { refusal = failure.what }
        }
    }

    func call() async throws {
        guard let raftID else { throw Failure(.refused, refusal ?? "this manager's Raft ID is not known yet") }
        try await lead.callElection(raftID: raftID)
    }
}
