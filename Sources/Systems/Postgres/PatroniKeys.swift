import Escaping
import FoundationEssentials

/// The keys in etcd that decide who PostgreSQL's primary is.
package struct PatroniKeys: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package var value: String
        /// The revision of etcd at which the key last changed.
        package var revision: Int

        package init(value: String, revision: Int) {
            self.value = value
            self.revision = revision
        }
    }

    static let root = "/trivet/"
    package static let leaderKey = "\(root)pg/leader"
    static let settingsKey = "\(root)pg/config"
    private static let syncKey = "\(root)pg/sync"

    /// The key in which a host reports that it has fenced the primary. Its value is the revision of the leader key.
    package static func reportKey(of host: String) -> String { "\(root)fenced/\(host)" }

    private let entries: [String: Entry]

    package init(_ entries: [String: Entry]) { self.entries = entries }

    /// The lock of the primary. Its value is the host's name.
    package var leader: Entry? { entries[Self.leaderKey] }
    var settings: String? { entries[Self.settingsKey]?.value }

    func report(of host: String) -> Entry? { entries[Self.reportKey(of: host)] }

    /// The hosts that have every acknowledged commit. Only they may become the primary.
    package var candidates: [String] {
        let text = entries[Self.syncKey]?.value ?? ""
        struct Sync: Decodable {
            var leader: String?
            var standbys: String?

            private enum CodingKeys: String, CodingKey {
                case leader
                case standbys = "sync_standby"
            }
        }
        guard let sync = try? JSONDecoder().decode(Sync.self, from: Data(text.utf8)) else { return [] }
        return [sync.leader, sync.standbys].flatMap { $0?.splitBytes(at: ",") ?? [] }
    }
}
