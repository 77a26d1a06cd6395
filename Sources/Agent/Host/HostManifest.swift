import Hosts
import Planning

/// What Trivet has made on this host, read again only after an apply has changed it.
enum HostManifest {
    private static let memo = FileMemo<[Facts.Record]>()

    static func records() -> [Facts.Record] { memo.value(of: Manifest.path) { (try? Manifest.read()) ?? [] } }
}
