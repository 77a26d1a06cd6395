import Hosts
import Planning

/// The list of resources that Trivet has created on this host. It is cached until an apply changes it.
enum HostManifest {
    private static let memo = FileCache<[Facts.Record]>()

    static func records() -> [Facts.Record] { memo.value(of: Manifest.path) { (try? Manifest.read()) ?? [] } }
}
