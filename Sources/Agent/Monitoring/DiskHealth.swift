import FoundationEssentials
import Hosts
import Planning
import Systems

/// Reads the SMART health of the disks with smartctl once an hour. It uses each disk's own assessment and ignores
/// reallocated sectors.
///
/// Debian's Prometheus collectors would need five timers and four more packages, and leave failed units on hosts
/// without SMART disks.
struct DiskHealth: CancellableService {
    struct Disk: Sendable, Equatable {
        var name: String
        /// A description that follows the disk's name in an alert, or nil if the disk is healthy.
        var problem: String?
    }

    let board: ObservableValue<[Disk]>

    func work() async {
        repeat { board.put(await readDisks()) } while (try? await SharedTimer.wait(.seconds(3600))) != nil
    }

    private func readDisks() async -> [Disk] {
        struct Scan: Decodable {
            struct Device: Decodable { var name: String }
            var devices: [Device]?
        }
        guard let scan = await runSmartctl(Scan.self, "--scan") else { return [] }
        var disks: [Disk] = []
        for device in scan.devices ?? [] {
            // `-n standby` avoids waking a sleeping disk, which then reports nothing.
            guard let report = await runSmartctl(Report.self, "-n", "standby", "-H", "-A", device.name) else {
                continue
            }
            if let disk = report.disk(device.name) { disks.append(disk) }
        }
        return disks
    }

    /// Runs smartctl and decodes its JSON. Ignores the exit code, which is a bit mask that mostly describes the disk.
    private func runSmartctl<Value: Decodable>(_ type: Value.Type, _ arguments: String...) async -> Value? {
        let result = try? await Shell.run(Command("smartctl", ["-j"] + arguments, timeout: 60))
        return result.flatMap { try? JSONDecoder().decode(type, from: Data($0.output.utf8)) }
    }

    /// The health fields of smartctl's JSON output.
    struct Report: Decodable {
        struct Status: Decodable { var passed: Bool }
        struct Log: Decodable {
            var critical_warning: Int?
            /// The percentage of the rated write endurance that has been used. It can exceed 100.
            var percentage_used: Int?
        }
        var smart_status: Status?
        var nvme_smart_health_information_log: Log?

        /// Returns the disk's health, or nil for a device without SMART data, such as a virtual disk.
        func disk(_ name: String) -> Disk? {
            guard let smart_status else { return nil }
            let log = nvme_smart_health_information_log
            if !smart_status.passed || log?.critical_warning ?? 0 > 0 {
                return Disk(name: name, problem: "reports a SMART failure")
            }
            let isWorn = log?.percentage_used ?? 0 >= 90
            return Disk(name: name, problem: isWorn ? "has used 90 % of its rated write endurance" : nil)
        }
    }
}
