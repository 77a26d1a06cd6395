import Escaping
package import Estate
package import FoundationEssentials
import Planning

/// A private copy of a stack, which runs on one host with copies of its data. See docs/internals/copies.md.
package struct StackCopy: Sendable, Equatable, Codable {
    package enum Purpose: String, Sendable, Codable {
        /// The operator has asked for it.
        case copy
        /// It tries an update that waits for approval, and ends with the result.
        case trial
        /// It tries a move from an old server. The stack is paused, so its files do not change.
        case rehearsal
    }

    /// A route of the stack, as the copy's gateway serves it.
    package struct Site: Sendable, Equatable, Codable {
        /// The route as `name` or `name/path`.
        package var route: String
        /// The full name of the live service.
        package var service: String
        package var port: Int
        package var stripsPath = false
        package var usesTLS = false

        package init(route: String, service: String, port: Int, options: RouteOptions = RouteOptions()) {
            self.route = route
            self.service = service
            self.port = port
            stripsPath = options.stripsPath == true
            usesTLS = options.scheme == .https
        }
    }

    package static let lifetime = 86_400.0
    /// The port on which the gateway listens, on its own loopback address.
    package static let gatewayPort = 8080

    package let stack: String
    package let purpose: Purpose
    package let host: String
    package let began: Date
    package var who = "trivet"
    /// The images that replace those of the stack, by the full name of the live service.
    package var images: [String: String] = [:]
    package var databases: StackDatabases?
    /// The backups and snapshots to start from. All other data is copied as it is now.
    package var past: [BackupRestore] = []
    /// The time that ``past`` shows.
    package var moment: Date?
    package var sites: [Site] = []
    /// The names of all routes of the estate. No link in the copy may lead to one of them.
    package var liveNames: [String] = []
    /// Whether visitors reach the live site by HTTPS.
    package var isSecure = false

    package init(of stack: String, for purpose: Purpose, on host: String, at began: Date) {
        self.stack = stack
        self.purpose = purpose
        self.host = host
        self.began = began
    }

    package static func name(of stack: String, for purpose: Purpose) -> String { "\(stack)-\(purpose.rawValue)" }

    /// The name under which `trivet logs` and `trivet exec` know the copy, such as `forum-copy`.
    package var name: String { Self.name(of: stack, for: purpose) }
    package var ends: Date { began + Self.lifetime }
    /// The snapshot that holds the current volumes still.
    package var snapshot: String {
        "\(AutomaticSnapshots.copyPrefix)\(name)-\(Digest.sha256("\(began) \(nonce)").prefix(16))"
    }
    /// Follows a route's name in the copy's addresses. Other users of the operator's machine, and the web pages that are
    /// open there, must not be able to guess it.
    package var suffix: String { ".\(Digest.sha256("address \(nonce)").prefix(12)).localhost" }
    /// The random text behind ``snapshot`` and ``suffix``.
    package var nonce = ""

    /// Returns the name of a live service's copy. Swarm allows 63 characters.
    package func name(ofService live: String) -> String {
        Self.fitting("\(name)_\(live.trimmingBytePrefix("\(stack)_"))")
    }

    /// The name of the service through which everything enters the copy's network.
    package static func gateway(of name: String) -> String { fitting("trivet-gate-\(name)") }
    package static func network(of name: String) -> String { fitting("trivet-\(name)") }

    private static func fitting(_ name: String) -> String {
        name.utf8.count <= 63 ? name : "\(name.prefix(54))-\(Digest.sha256(name).prefix(8))"
    }
}

/// The places of a copy on its host.
package struct CopyPaths: Sendable {
    package static let directories = "/var/lib/trivet/copies"
    /// The copies' states and locks, which end with the host's next boot, as the copies do.
    package static let states = "/run/trivet/copies"

    package let name: String
    package var directory: String
    /// The directory for the overlays' changes. Docker's file system is known to support overlays.
    package var changes: String
    package var states = CopyPaths.states

    package init(_ name: String) {
        self.name = name
        directory = "\(Self.directories)/\(name)"
        changes = "/var/lib/docker/trivet-copies/\(name)"
    }

    package var state: String { "\(states)/\(name).json" }
    package var lock: String { "\(states)/\(name).lock" }
    package var unit: String { "trivet-copy-\(name).service" }
    package var files: String { "\(directory)/files" }
    package var mariaDB: String { "\(directory)/mariadb" }
    package var mariaDBSocket: String { "\(mariaDB)/socket" }

    /// The copy's own PostgreSQL, which has the port of the estate's router.
    package var postgres: PostgresInstallation {
        var installation = PostgresInstallation()
        installation.sockets = "\(directory)/postgres"
        installation.port = PostgresSpec.port
        return installation
    }
}
