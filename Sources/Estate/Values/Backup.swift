import Escaping

/// Where the estate is saved, how often, and what is kept.
package struct BackupSpec: Sendable, Equatable {
    /// How many days, weeks and months have their newest backup kept.
    package struct Keep: Sendable, Equatable, Codable {
        package var daily: Int
        package var weekly: Int
        package var monthly: Int

        package init(daily: Int = 7, weekly: Int = 5, monthly: Int = 12) {
            self.daily = daily
            self.weekly = weekly
            self.monthly = monthly
        }
    }

    package var target: BackupTarget
    /// Of a REST server or an S3 key.
    package var user: String?
    package var password: SecretReference?
    /// Seconds from one backup of files to the next.
    package var every: Int
    /// The same of databases.
    package var databaseEvery: Int
    package var keep: Keep
    /// Volumes that are left out, as Docker calls them.
    package var without: [String]
    /// Hosts may add there, and neither change nor remove what there is.
    package var appendOnly: Bool
    /// Seconds from one restore of a thing, to try it, to the next; nil for none.
    package var drill: Int?

    package init(
        target: BackupTarget,
        user: String? = nil,
        password: SecretReference? = nil,
        every: Int = Periods.day,
        databaseEvery: Int = Periods.day,
        keep: Keep = Keep(),
        without: [String] = [],
        appendOnly: Bool = false,
        drill: Int? = 28 * Periods.day
    ) {
        self.target = target
        self.user = user
        self.password = password
        self.every = every
        self.databaseEvery = databaseEvery
        self.keep = keep
        self.without = without
        self.appendOnly = appendOnly
        self.drill = drill
    }
}

/// The place of a repository of restic, in restic's own words.
package enum BackupTarget: Sendable, Equatable {
    /// A relative path begins at the login's home.
    case sftp(SSHTarget, path: String)
    /// `https://backup.example:8000/trivet`
    case rest(String)
    /// `https://s3.example.com/bucket/trivet`
    case s3(String)
    /// Mounted at the same place on every host.
    case directory(String)

    /// Reads `sftp:box@backup.example:/trivet`, `sftp://box@backup.example:23/trivet`, `rest:…`, `s3:…` and `/mnt/nas/trivet`.
    package init?(_ text: String) {
        func rest(behind prefix: String) -> String? {
            text.hasPrefix(prefix) ? String(text.dropFirst(prefix.count)) : nil
        }
        guard text.utf8.allSatisfy({ (33...126).contains($0) && !"'\"\\`$".utf8.contains($0) }) else { return nil }
        if let place = rest(behind: "sftp://") {
            // As restic reads it: one slash ends the name, a second begins an absolute path.
            guard let path = place.bytes(after: "/"), let login = SSHTarget(login: place.bytes(before: "/")) else {
                return nil
            }
            self = .sftp(login, path: path)
        } else if let place = rest(behind: "sftp:") {
            guard let colon = place.firstIndex(of: ":"), let login = SSHTarget(login: String(place[..<colon])) else {
                return nil
            }
            self = .sftp(login, path: String(place[colon...].dropFirst()))
        } else if let place = rest(behind: "rest:") {
            guard place.hasBytePrefix("https://") || place.hasBytePrefix("http://"), Names.isURL(place) else {
                return nil
            }
            self = .rest(place)
        } else if let place = rest(behind: "s3:") {
            guard Names.isURL(place) else { return nil }
            self = .s3(place)
        } else {
            guard Paths.isAbsolute(text), text.count > 1, !text.splitBytes(at: "/").contains("..") else { return nil }
            self = .directory(text)
        }
        if case .sftp(_, let path) = self, path.isEmpty || path == "/" { return nil }
    }

    /// The machine that keeps them, where hosts log in to one.
    package var server: SSHTarget? { if case .sftp(let server, _) = self { server } else { nil } }
}

extension BackupTarget: CustomStringConvertible {
    package var description: String {
        switch self {
        case .sftp(.remote(let user, let host, let port?), let path):
            "sftp://\(SSHTarget.remote(user: user, host: host, port: port))/\(path)"
        case .sftp(let server, let path): "sftp:\(server):\(path)"
        case .rest(let place): "rest:\(place)"
        case .s3(let place): "s3:\(place)"
        case .directory(let path): path
        }
    }
}
