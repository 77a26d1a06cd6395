import Escaping
import FoundationEssentials
package import Planning

extension HostTimeZone: HostResource {
    /// The name of this host's zone, or nil if it cannot be told. Without the file, the C library uses UTC.
    static var current: String? {
        guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) else {
            return HostFile.exists(path) ? nil : "Etc/UTC"
        }
        return target.bytes(after: "zoneinfo/").map { $0 == "UTC" ? "Etc/UTC" : $0 }
    }

    package func observe() async throws -> Observed { Observed(zone: Self.current) }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        let file = "/usr/share/zoneinfo/\(name)"
        guard HostFile.exists(file) else {
            throw Failure(
                .refused,
                "the host does not know the time zone \(name), which the other hosts have",
                next: "set a current zone on all hosts with `timedatectl set-timezone`, then run `trivet apply` again"
            )
        }
        try await Shell.check(Command("ln", ["-sfn", file, Self.path]))
        if HostFile.exists("/etc/timezone") { try HostFile.write("/etc/timezone", Array("\(name)\n".utf8)) }
    }
}
