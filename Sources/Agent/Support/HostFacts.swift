import Escaping
import Estate
import FoundationEssentials
import Glibc
import Hosts
import Systems

/// This host's OS version, uptime and resource usage.
struct HostFacts: Sendable {
    var release: String?
    var kernel: String?
    var uptime: Int?
    var load: [Double]
    var memory: Amount?
    var disk: Amount?
    var cores: Int?

    static func read() -> HostFacts {
        HostFacts(
            release: text("/etc/os-release").flatMap(release),
            kernel: text("/proc/sys/kernel/osrelease")?.trimmed,
            uptime: text("/proc/uptime")?.split(separator: ".").first.flatMap { Int($0) },
            load: (text("/proc/loadavg") ?? "").split(separator: " ").prefix(3).compactMap { Double($0) },
            memory: text("/proc/meminfo").flatMap(memory),
            disk: disk("/"),
            cores: sysconf(Int32(_SC_NPROCESSORS_ONLN))
        )
    }

    static func text(_ path: String) -> String? {
        HostFile.text(path)
    }

    /// Extracts the release name from a line such as `PRETTY_NAME="Debian GNU/Linux 13 (trixie)"`.
    static func release(_ text: String) -> String? {
        let line = text.split(separator: "\n").first { $0.hasPrefix("PRETTY_NAME=") }
        return line.map { String($0.dropFirst("PRETTY_NAME=".count).replacingBytes("\"", with: "")) }
    }

    static func memory(_ text: String) -> Amount? {
        func bytes(_ key: String) -> Int? {
            let line = text.split(separator: "\n").first { $0.hasPrefix(key + ":") }
            return line?.split(separator: " ").dropFirst().first.flatMap { Int($0) }.map { $0 * 1024 }
        }
        guard let total = bytes("MemTotal"), let available = bytes("MemAvailable") else { return nil }
        return Amount(used: total - available, total: total)
    }

    /// Returns the inode usage, or nil for a file system that reports no limit, such as Btrfs.
    static func inodes(_ path: String) -> Amount? {
        var facts = statvfs()
        guard unsafe statvfs(path, &facts) == 0, facts.f_files > 0, facts.f_ffree <= facts.f_files else { return nil }
        return Amount(used: Int(clamping: facts.f_files - facts.f_ffree), total: Int(clamping: facts.f_files))
    }

    /// Returns the usage of a file system without Ceph's file, which neither grows nor can be cleaned up.
    static func disk(_ path: String, without file: String = CephFile.path) -> Amount? {
        var facts = statvfs()
        guard unsafe statvfs(path, &facts) == 0 else { return nil }
        let block = Int(facts.f_frsize)
        // Blocks reserved for root do not count as free, because ordinary programs cannot use them.
        let free = Int(facts.f_bavail) * block
        let total = Int(facts.f_blocks - facts.f_bfree + facts.f_bavail) * block
        let fixed = AllocatedFile(file).flatMap { $0.isOnFileSystem(of: path) ? $0.bytes : nil } ?? 0
        return Amount(used: total - free - fixed, total: total - fixed)
    }
}

extension String {
    var trimmed: String {
        var text = Substring(self)
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }
}
