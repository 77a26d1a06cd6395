/// What `apply` writes to `/etc/trivet/router.json` and the router reads. Times are in seconds.
package struct RouterSettings: Sendable, Equatable, Encodable {
    /// The host it runs on, and so the name of the local member.
    package var host: String
    package var listen: [Place]
    /// The Unix socket where it is told things and asked.
    package var control: String?
    /// In the order in which they become writer when nobody says which.
    package var members: [Member]
    package var tls: TLS?
    package var watch: Watch
    package var users: [User]
    package var limits = Limits()
    package var deadlines = Deadlines()
    package var slow: Slow?
    /// Event loops; none: as many as there are cores, at most four.
    package var threads: Int?

    package init(host: String, listen: [Place], members: [Member], watch: Watch, users: [User]) {
        self.host = host
        self.listen = listen
        self.members = members
        self.watch = watch
        self.users = users
    }

    /// Where it listens when systemd hands it no sockets.
    package enum Place: Sendable, Equatable, Encodable {
        case network(address: String, port: Int)
        case socket(path: String)

        package func encode(to encoder: any Encoder) throws {
            var keys = encoder.container(keyedBy: Keyed.Key.self)
            switch self {
            case .socket(let path): try keys.encode(path, forKey: .init(stringValue: "path"))
            case .network(let address, let port):
                try keys.encode(address, forKey: .init(stringValue: "address"))
                try keys.encode(port, forKey: .init(stringValue: "port"))
            }
        }
    }

    package struct Member: Sendable, Equatable, Encodable {
        package var name: String
        package var address: String
        package var port: Int

        package init(name: String, address: String, port: Int) {
            self.name = name
            self.address = address
            self.port = port
        }
    }

    package struct TLS: Sendable, Equatable, Encodable {
        package var authority: String
        package var certificate: String
        package var key: String
        package var clients = Demand.allowed
        package var members = Demand.required

        package init(authority: String, certificate: String, key: String) {
            self.authority = authority
            self.certificate = certificate
            self.key = key
        }
    }

    package enum Demand: String, Sendable, Codable, CaseIterable { case off, allowed, required }

    package struct Watch: Sendable, Equatable, Encodable {
        package var user: String
        package var password: String
        package var every = 0.25
        package var deadline = 1.0

        package init(user: String, password: String) {
            self.user = user
            self.password = password
        }
    }

    package struct User: Sendable, Equatable, Encodable {
        enum CodingKeys: String, CodingKey {
            case name, password, policy, causal, connections, pool
            case exactlyOnce = "exactly_once"
            case previousPasswords = "previous_passwords"
        }
        package var name: String
        package var password: String
        /// Still accepted while the stacks change to `password`. Nil otherwise, because older routers reject the key.
        package var previousPasswords: [String]?
        package var policy = Policy.split
        package var causal = Causal.session
        package var connections = 0
        package var pool = true
        /// The database with the marks of writes, of one whose writes shall be certain.
        package var exactlyOnce: String?

        /// The current password first.
        package var passwords: [String] { [password] + (previousPasswords ?? []) }

        package init(name: String, password: String) {
            self.name = name
            self.password = password
        }
    }

    /// Which member answers what.
    package enum Policy: String, Sendable, Codable, CaseIterable {
        /// Reads outside transactions at the local member, all else at the writer.
        case split
        /// All at the writer.
        case writer
        /// All at the local member, writes too.
        case local
        /// Reads at any usable member but rather not at the writer, all else at the writer.
        case any
    }

    /// What reads see.
    package enum Causal: String, Sendable, Codable, CaseIterable {
        /// What their own session wrote.
        case session
        /// What anybody wrote, through any router.
        case estate
        case off
    }

    package struct Limits: Sendable, Equatable, Encodable {
        enum CodingKeys: CodingKey { case connections, backends, queue }
        package var connections = 4000
        package var backends = 300
        package var queue = 10.0
        /// Seconds after which a commit may have met a change of the cluster, so that its mark is looked for; no setting.
        package var quickCommit = 0.3
    }

    package struct Deadlines: Sendable, Equatable, Encodable {
        package var connect = 2.0
        package var hung = 10.0
    }

    package struct Slow: Sendable, Equatable, Encodable {
        package var after: Double

        package init(after: Double) {
            self.after = after
        }
    }
}
