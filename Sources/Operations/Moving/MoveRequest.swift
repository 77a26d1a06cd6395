import Import
import Planning

/// One step of a migration, which runs as a job on the estate's first host.
package struct MoveRequest: Sendable, Codable {
    enum Action: Sendable, Codable, Equatable {
        /// Creates the host's SSH key for the old server.
        case createKey
        /// Logs in at the old server, and opens the tunnel for its visitors.
        case link(SSHLogin)
        /// Finishes or undoes an interrupted cut-over, and finds out where the application runs.
        case locate
        case fetchImages
        /// Copies the files and starts the replication while the application runs.
        case copy
        case rehearse
        case cutOver
        /// Fails if something has written to the old copy since the move, unless the operator accepts that.
        case review
        case follow
        case stopFollowing
        /// Cleans up the old server, and removes the link to it.
        case finish
    }

    struct SSHLogin: Sendable, Codable, Equatable {
        var user: String
        var host: String
        var port: String
        /// The old server's host keys, in the format of `known_hosts`.
        var hostKeys: String
    }

    var action: Action
    /// The name of the stack, or `db_NAME` when only a database is replicated.
    var app: String
    /// The old server's host name, reduced to the characters that are safe in file and unit names.
    var server: String
    /// Whether Trivet logs in at the old server as root. Any other user needs `sudo`.
    var isRoot = true
    var isBack = false
    var plan = MovePlan()
    /// The names of the decisions that the operator has accepted.
    var accepted: [String] = []
    /// The name of the host that runs the job.
    var host = ""
    var operatorName = ""
    /// The stack's host names, without wildcards.
    var names: [String] = []
    var rehearsal = RehearsalPlan()
    /// The responses that the pages must give before the cut-over becomes final. In a move back, they are the estate's.
    var expectations: [PageExpectation] = []
    var edgePort = 80
    /// The user who owns each of the estate's databases, by database name.
    var owners: [String: String] = [:]
    /// The seconds that the application gets to start and respond.
    var timeout = 120

    var source: MoveSide { isBack ? .estate : .oldServer }
    var target: MoveSide { source.other }
}

/// The result of a job. Each action sets only its own fields.
package struct MoveReply: Sendable, Codable {
    var publicKey: String?
    var location: MoveSide?
    /// The accepted decision to replace data that only the target had.
    var overwrite: MoveDecision?
    var rehearsal: RehearsalReport?
    var outageSeconds: Double?
    /// The changes that remain on the old server, each with the way to remove it.
    var leftovers: [String]?
}
