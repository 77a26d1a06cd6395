import DataStores
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems

/// The names of the copies that the restore of a stack makes and keeps, such as `wiki_data_undo_20261220140327`. They
/// tell a repeated command what is left to do.
enum StackNames: String {
    /// Restored data that is not in place. Its stamp is the moment of the backup.
    case copy = "at"
    /// The data that a restore has replaced. Its stamp is the time of the restore.
    case replaced = "undo"
    /// The restored data after the restore was undone, with the same stamp.
    case undone

    /// A name of this length still fits into the 64 characters of a database name together with a suffix.
    private static let longestStem = 40

    static func stamp(_ time: Date) -> String { time.ISO8601Format().filter(\.isNumber) }

    /// The time of a stamp in words.
    static func time(of stamp: String) -> String {
        let format = Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted)
        return (try? format.parse("\(stamp.prefix(8))T\(stamp.dropFirst(8))Z")).map(LocalTime.text) ?? stamp
    }

    /// The name for a copy of a volume or database, or the label of a dump's backup.
    func name(for item: BackupItem, _ stamp: String) -> String {
        guard item.kind != .dump else { return "\(rawValue)-\(stamp)" }
        let name = item.withoutHost.name
        guard !item.kind.isHostData else { return "\(name)\(HostData.copyInfix)\(rawValue)_\(stamp)" }
        let stem = name.utf8.count > Self.longestStem ? "\(name.prefix(32))\(Digest.sha256(name).prefix(8))" : name
        return "\(stem)_\(rawValue)_\(stamp)"
    }

    /// The copy as an item. That of a local volume is on the same host.
    func item(for item: BackupItem, _ stamp: String) -> BackupItem {
        let name = name(for: item, stamp)
        if item.kind == .dump { return BackupItem(.dump, "\(item.service)@\(name)") }
        return BackupItem(item.kind, name + (item == item.withoutHost ? "" : "@\(item.host ?? "")"))
    }
}
