package import Planning

/// Makes a disk empty, so that Ceph may have it. The only thing in Trivet that takes away what it did not make.
package enum DiskWipe {
    /// What tells a disk from all others.
    package enum Mark: Sendable, Equatable {
        case serial(String)
        /// Of a disk without a serial number.
        case size(Int)

        package var text: String {
            switch self {
            case .serial(let serial): serial
            case .size(let bytes): "\(bytes)"
            }
        }
    }

    package struct Portrait: Sendable, Equatable {
        package var mark: Mark
        package var bytes: Int
        package var contents: [String]
    }

    /// Prints the disk's serial number; nothing where it has none.
    package static func serial(of disk: String) -> Command {
        CephCommands.file.call("serial", [disk], shell: ["sh"], timeout: 20)
    }

    /// - Parameters:
    ///   - host: as it was seen with this disk.
    ///   - serial: the answer to ``serial(of:)``.
    /// - Returns: why it must not be wiped, or what one should know before.
    package static func judge(_ disk: String, of host: HostCeph, serial: CommandResult) -> Result<Portrait, Failure> {
        guard let found = host.disks[disk] else {
            return .failure(
                Failure(.invalid, "there is no disk \(disk)", next: "ls -l /dev/disk/by-id there")
            )
        }
        let osd = host.osds.first { $0.device == found.device }
        if let osd, host.services["ceph-osd@\(osd.id)"]?.isActive ?? false {
            return .failure(
                Failure(
                    .refused,
                    "osd.\(osd.id) keeps its data on \(disk)",
                    next: "take it out of Ceph first: docs/troubleshooting/index.md, a disk that is to go"
                )
            )
        }
        let uses = found.activeUses
        guard uses.isEmpty else {
            let remedy = """
                if nothing on it is needed, release it (`umount`, `swapoff`, `vgchange -an` for LVM, `mdadm --stop` for RAID), \
                then run the same command again
                """
            return .failure(Failure(.refused, "\(disk) is in use", words: uses.joined(separator: "\n"), next: remedy))
        }
        let mark = serial.lines.first.map { Mark.serial($0) } ?? .size(found.bytes)
        return .success(
            Portrait(
                mark: mark,
                bytes: found.bytes,
                contents: (osd.map { ["osd.\($0.id), which is stopped"] } ?? []) + found.contents
            )
        )
    }

    /// A stopped OSD's directory, signatures of partitions, those of the disk, and what lies at its ends.
    package static func wipe(_ disk: String) -> Command {
        CephCommands.file.call("wipe", [disk], timeout: 120)
    }
}
