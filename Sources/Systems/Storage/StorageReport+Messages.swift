import Escaping
import FoundationEssentials

extension StorageReport.Disk {
    /// The OSD's state for display, such as `up`. For an OSD that is being emptied, it shows how much is left.
    package var state: String {
        guard isUp else { return since.map { "down since \(Self.time($0))" } ?? "down" }
        guard !isIn else { return "up" }
        return parts.map { $0 > 0 ? "being emptied, \($0) placement groups left" : "empty, not used" } ?? "up, not used"
    }

    /// Returns a copy with advice for the operator, based on the reports of Ceph and the agents.
    func advised(places: [StorageReport.Place], hosts: Set<String>?) -> Self {
        var disk = self
        disk.advice = advice(places.first { $0.host == host }, isOfEstate: hosts?.contains(host) ?? true)
        return disk
    }

    private func advice(_ place: StorageReport.Place?, isOfEstate: Bool) -> String? {
        let what = "\(name) of \(host)"
        switch (isUp, isOfEstate) {
        case (true, true):
            return isIn
                ? nil : "\(what) is marked out: run `trivet apply` to remove it once it is empty, or to use it again"
        case (true, false):
            return "\(what) still holds data, and \(host) has left the estate: run `trivet plan` for the next steps"
        case (false, false): return "\(what) is down, and \(host) has left the estate: run `trivet apply` to remove it"
        case (false, true): break
        }
        guard place?.files != nil else {
            return
                "\(what) is down because its host is unreachable: bring \(host) back, or set up a new server with `trivet host replace \(host)`"
        }
        return
            "\(what) is down, but its host is up: run `trivet plan` to check the disk. To replace it, install an empty disk and run `trivet apply`"
    }

    /// Formats a date to the minute, in UTC.
    private static func time(_ date: Date) -> String {
        "\(date.ISO8601Format().prefix(16).replacingBytes("T", with: " ")) UTC"
    }
}
