import FoundationEssentials
import Hosts
import Planning
import ServiceLifecycle
import Systems

/// What disks say of themselves, once an hour: SMART, by smartctl.
/// Debian's collectors for Prometheus need five timers and four more packages, and leave failed units on hosts without such disks. Sectors
/// that an old disk has replaced are not counted, only its own verdict.
struct DiskHealth: Service {
    struct Disk: Sendable, Equatable {
        var name: String
        /// After the disk's name; nil while it has no complaint.
        var problem: String?
    }

    let board: NewsBoard<[Disk]>

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat { board.put(await look()) } while (try? await Beat.wait(.seconds(3600))) != nil
        }
    }

    private func look() async -> [Disk] {
        struct Scan: Decodable {
            struct Device: Decodable { var name: String }
            var devices: [Device]?
        }
        guard let scan = await answer(Scan.self, "--scan") else { return [] }
        var disks: [Disk] = []
        for device in scan.devices ?? [] {
            // One that sleeps goes on sleeping: then it says nothing.
            guard let report = await answer(Report.self, "-n", "standby", "-H", "-A", device.name) else { continue }
            if let disk = report.disk(device.name) { disks.append(disk) }
        }
        return disks
    }

    /// Its exit code is a set of bits, most of which say something of the disk.
    private func answer<Value: Decodable>(_ type: Value.Type, _ arguments: String...) async -> Value? {
        let result = try? await Shell.run(Command("smartctl", ["-j"] + arguments, timeout: 60))
        return result.flatMap { try? JSONDecoder().decode(type, from: Data($0.output.utf8)) }
    }

    /// The part of smartctl's answer that says whether a disk will last.
    struct Report: Decodable {
        struct Status: Decodable { var passed: Bool }
        struct Log: Decodable {
            var critical_warning: Int?
            /// Of the writes that its maker expects it to bear; it may be above 100.
            var percentage_used: Int?
        }
        var smart_status: Status?
        var nvme_smart_health_information_log: Log?

        /// Nil for what keeps no such record, as a virtual disk.
        func disk(_ name: String) -> Disk? {
            guard let smart_status else { return nil }
            let log = nvme_smart_health_information_log
            if !smart_status.passed || log?.critical_warning ?? 0 > 0 {
                return Disk(name: name, problem: "says itself that it is failing")
            }
            let isWorn = log?.percentage_used ?? 0 >= 90
            return Disk(name: name, problem: isWorn ? "has borne 90 % of the writes that it is made for" : nil)
        }
    }
}
