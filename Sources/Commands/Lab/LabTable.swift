import Estate
import FoundationEssentials
import Lab

/// The table that `trivet lab status` prints.
extension LabHostStatus: Listable {
    static let columns = ["LAB", "HOST", "STATE", "OUTSIDE", "PRIVATE", "RELEASE", "SINCE", "MACHINE"]

    var cells: [String] {
        [
            lab, host, state, outside, `private`, release,
            since.map { Age.text(max(0, Int(-$0.timeIntervalSinceNow))) } ?? "-", machine,
        ]
    }
}
