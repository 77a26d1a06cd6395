import EngineTypes
import Estate

extension StorageStatus {
    /// The problems with shared storage, one sentence each.
    package var problems: [String] {
        guard isCeph else { return [] }
        if let silence {
            return switch doubt {
            case .slow: ["Ceph responds slowly: \(silence)"]
            case .failed: ["cannot read Ceph's status: \(silence)"]
            case nil: ["Ceph does not respond, so shared storage is unavailable: \(silence)"]
            }
        }
        var problems: [String] = []
        let away = monitors.all - monitors.working
        if away > 0 { problems.append("\(monitors.working) of \(monitors.all) Ceph monitors are up") }
        if disks.working < disks.all { problems.append("\(disks.working) of \(disks.all) Ceph disks are up") }
        if server == nil {
            problems.append("Ceph has no metadata server: shared storage is unavailable")
        } else if !serverIsReady {
            problems.append("another metadata server is taking over: shared storage will respond again shortly")
        }
        if copies.lost > 0 { problems.append("\(copies.lost) Ceph objects have no available replica") }
        if copies.blocked > 0 {
            problems.append("\(share(copies.blocked)) of the data in Ceph cannot be read or written now")
        } else if copies.thin > 0 {
            problems.append("\(share(copies.thin)) of the data in Ceph has too few replicas")
        }
        if let fullness, fullness >= 0.75 { problems.append("the Ceph disks are \(Int(fullness * 100)) % full") }
        return problems + warnings.map(Self.addingRemedy)
    }

    /// Adds a remedy to a monitor's `slow ops` warning. The monitor can keep counting a finished operation as slow
    /// until it is restarted.
    package static func addingRemedy(_ warning: String) -> String {
        guard warning.contains("slow ops"), let mark = warning.firstRange(of: "mon.") else { return warning }
        let monitor = warning[mark.upperBound...].prefix { $0.isLetter || $0.isNumber || $0 == "-" }
        return
            "\(warning); if this persists, run `trivet host shell \(monitor) -- systemctl restart ceph-mon@\(monitor)`"
    }

    /// The reason why shared storage would not survive the loss of a host, or nil if it would.
    package var refusal: String? {
        guard isCeph else { return nil }
        if silence != nil { return doubt == .slow ? "Ceph responds slowly" : "Ceph does not respond" }
        if copies.blocked > 0 || copies.lost > 0 { return "some data in Ceph is unavailable" }
        if copies.thin > 0 || disks.working < disks.all { return "some data in Ceph has too few replicas" }
        if monitors.working - 1 < monitors.all / 2 + 1 {
            return "\(monitors.working) of \(monitors.all) Ceph monitors are up"
        }
        if server == nil || standbys == 0 { return "Ceph has no standby metadata server" }
        return nil
    }

    /// Describes Ceph's recovery and rebalancing, with the estimated time left.
    package var doing: [String] {
        guard isCeph, silence == nil else { return [] }
        var doing: [String] = []
        if copies.missing > 0 {
            let left = "\(copies.missing) replicas are missing (\(percent(copies.missingShare)))"
            doing.append(
                copies.recovering > 0 || pace != nil ? "\(left) and are being rebuilt\(rate)" : "\(left)\(waiting)"
            )
        }
        if copies.misplaced > 0 {
            doing.append(
                "\(copies.misplaced) replicas are being rebalanced\(copies.missing > 0 ? "" : rate)"
            )
        }
        return doing
    }

    /// The estimated seconds until all replicas are in place, at the current recovery rate.
    package var remaining: Int? {
        guard let pace, pace.objects > 0, copies.missing + copies.misplaced > 0 else { return nil }
        return max(1, (copies.missing + copies.misplaced) / pace.objects)
    }

    /// The used fraction of Ceph's disk space, from 0 to 1.
    package var fullness: Double? {
        guard let space, space.total > 0 else { return nil }
        return Double(space.used) / Double(space.total)
    }

    private var rate: String {
        guard let pace, pace.objects > 0 || pace.bytes > 0 else { return "" }
        let time = remaining.map { ", about \(Self.time($0)) left" } ?? ""
        return ", \(ByteCount.text(pace.bytes)) per second\(time)"
    }

    private var waiting: String {
        if disks.working < disks.all { return "; they will be rebuilt when the disks are back" }
        return "; recovery has not started yet"
    }

    private func share(_ parts: Int) -> String { percent(copies.parts > 0 ? Double(parts) / Double(copies.parts) : 1) }

    private func percent(_ share: Double) -> String {
        let tenths = Int(clamping: (min(share, 1000) * 1000).rounded())
        if tenths == 0 { return "less than 0.1 %" }
        return tenths % 10 == 0 || tenths > 100 ? "\((tenths + 5) / 10) %" : "\(tenths / 10).\(tenths % 10) %"
    }

    static func time(_ seconds: Int) -> String {
        switch seconds {
        case ..<120: "\(seconds) s"
        case ..<7200: "\((seconds + 30) / 60) min"
        case ..<172_800: "\((seconds + 1800) / 3600) h"
        default: "\((seconds + 43200) / 86400) days"
        }
    }
}
