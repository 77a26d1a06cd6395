/// Parses a host's `disks`, which lists block devices and at most one file.
enum DisksReader {
    private static let fileExample = "`{ file: 100G }`"

    static func devices(_ cursor: Cursor?) -> [String] {
        let items = cursor?.list("a list, such as `disks: [/dev/disk/by-id/nvme-…]` or `disks: [{ file: 100G }]`")
        var disks: [String] = []
        for item in items ?? [] where !item.isMapping {
            let form = "an absolute path below `/dev`, such as `/dev/disk/by-id/nvme-…`, or \(fileExample)"
            guard let disk = item.text(form, as: "a device", where: Names.isDevice) else { continue }
            if disks.contains(disk) {
                item.fault("`\(disk)` is listed twice", "list each disk once")
            } else {
                disks.append(disk)
                guard Names.isUnstableDevice(disk) else { continue }
                // Trivet takes only empty disks, and an OSD finds its disk under any name.
                item.note(
                    "`\(disk)` may refer to a different disk after a reboot; run `ls -l /dev/disk/by-id` on the host to find a stable name"
                )
            }
        }
        return disks
    }

    /// Returns the size of the file, rounded down to whole mebibytes.
    static func fileBytes(_ cursor: Cursor?) -> Int? {
        let files = (cursor?.items ?? []).filter(\.isMapping)
        for extra in files.dropFirst() { extra.fault("a host can have only one file", "use one larger file") }
        let size = files.first?.mapping(fileExample, known: ["file"])?.require("file", "use \(fileExample)")?.size(
            "a size of at least 5G, such as \(fileExample)",
            as: "a valid size for Ceph's file",
            least: CephFile.smallest
        )
        return size.map { ($0 >> 20) << 20 }
    }
}
