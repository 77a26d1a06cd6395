import Escaping
import Estate
import FoundationEssentials
import Planning

/// Gathers facts about this host, such as its Debian release, network interfaces and memory.
enum FactFinder {
    private static let hostsTemplate = "/etc/cloud/templates/hosts.debian.tmpl"

    static func facts() async throws -> Facts {
        let release = HostFile.text("/etc/os-release") ?? ""
        async let architecture = Shell.run(Command("dpkg", ["--print-architecture"])).lines.first
        async let configuredPorts = SSHServer.configuredPorts()
        async let vpnInterfaces = VPNProbe.interfaces()
        let connection = SSHServer.connection()
        var facts = Facts(
            hostname: (HostFile.text("/proc/sys/kernel/hostname") ?? "").trimmingPrefix { $0 == " " }.filter {
                !$0.isNewline
            },
            release: value(of: "VERSION_CODENAME", in: release),
            architecture: (try? await architecture) ?? "",
            interfaces: try await interfaces(),
            outward: outward(
                HostFile.text("/proc/net/route") ?? "",
                HostFile.text("/proc/net/ipv6_route") ?? ""
            ),
            client: connection?.client,
            manifest: try Manifest.read(),
            memoryBytes: memory(),
            kernelHasCeph: kernelHasCeph()
        )
        facts.timeZone = HostTimeZone.current
        facts.trivetVersion = TrivetVersion.current.number
        facts.otherSSHPorts = await configuredPorts.union([connection?.serverPort ?? 22]).subtracting([22]).sorted()
        facts.vpnInterfaces = try await vpnInterfaces
        if let client = facts.client, !facts.vpnInterfaces.isEmpty {
            facts.clientInterface = await VPNProbe.interface(towards: client)
        }
        facts.hasOldServerLink = try FileSystem.names(in: "/etc/systemd/system").contains {
            $0.hasPrefix("trivet-moving-")
        }
        facts.swarmAddress = SwarmStateFile.address
        facts.storageEngine = decoded(StorageSettings.self, at: "/etc/trivet/volumes.json")?.engine
        facts.growth = decoded(GrowthRecord.self, at: GrowthRecord.path)
        facts.identity = decoded(Facts.Identity.self, at: Facts.Identity.path)
        facts.cephMonitors = ((try? FileSystem.names(in: "/var/lib/ceph/mon")) ?? []).map {
            String($0.trimmingPrefix("ceph-"))
        }
        facts.kernelHasWireGuard = kernelHasWireGuard()
        facts.hostsTemplate = HostFile.exists(hostsTemplate) ? hostsTemplate : nil
        // Skip kernel features inside a container, where the kernel belongs to the outer machine.
        if !HostFile.exists("/run/systemd/container") {
            facts.kernelHasAppArmor = HostFile.exists("/sys/kernel/security/apparmor/profiles")
            facts.kernelAllowsTracing = allowsTracing(
                kernelConfig: HostFile.text("/boot/config-\(kernelRelease)") ?? ""
            )
        }
        return facts
    }

    private static func value(of key: String, in text: String) -> String {
        let line = text.split(whereSeparator: \.isNewline).first { $0.hasPrefix("\(key)=") }
        return line.map { $0.dropFirst(key.count + 1).replacingBytes("\"", with: "") } ?? ""
    }

    private static func interfaces() async throws -> [Facts.Interface] {
        let shown = try await Shell.check(Command("ip", ["-json", "-4", "address", "show"]))
        return try JSONDecoder().decode([Link].self, from: Data(shown.output.utf8)).map { link in
            Facts.Interface(name: link.ifname, addresses: link.addr_info.map(\.local), mtu: link.mtu)
        }
    }

    /// One network interface in the output of `ip -json`.
    private struct Link: Decodable {
        struct Address: Decodable { var local: String }
        var ifname: String
        var mtu: Int
        var addr_info: [Address]
    }

    /// Returns the interfaces that have a default route, given the text of `/proc/net/route` and
    /// `/proc/net/ipv6_route`.
    ///
    /// An IPv4 row starts with the interface and destination, and has the mask in its eighth column. An IPv6 row starts
    /// with the destination and prefix length, and ends with the interface.
    static func outward(_ ipv4: String, _ ipv6: String) -> [String] {
        let nothing = String(repeating: "0", count: 32)
        let names =
            rows(ipv4).filter { $0.count > 7 && $0[1] == "00000000" && $0[7] == "00000000" }.map(\.first)
            + rows(ipv6).filter { $0.count > 9 && $0[0] == nothing && $0[1] == "00" }.map(\.last)
        return Set(names.compactMap { $0 }).subtracting(["lo"]).sorted()
    }

    private static func rows(_ table: String) -> [[String]] {
        table.split(whereSeparator: \.isNewline).map { $0.split(whereSeparator: \.isWhitespace).map(String.init) }
    }

    /// Whether the kernel's CephFS client is loaded, built in or available as a module. It reads files, because a fresh
    /// Debian may lack the module tools.
    private static func kernelHasCeph() -> Bool {
        let known = (HostFile.text("/proc/filesystems") ?? "").split(whereSeparator: \.isWhitespace)
        return known.contains("ceph") || hasModule("fs/ceph/ceph.ko")
    }

    private static func kernelHasWireGuard() -> Bool {
        HostFile.exists("/sys/module/wireguard") || hasModule("drivers/net/wireguard/wireguard.ko")
    }

    private static func hasModule(_ path: String) -> Bool {
        ["", ".xz", ".zst", ".gz"].contains { HostFile.exists("/lib/modules/\(kernelRelease)/kernel/\(path)\($0)") }
    }

    /// Whether the kernel supports BPF tracing of modules. That needs BTF for modules and ftrace direct calls, which
    /// arm64 has since Linux 6.4.
    static func allowsTracing(kernelConfig: String) -> Bool {
        let lines = kernelConfig.utf8.split(separator: UInt8(ascii: "\n"))
        return ["CONFIG_DEBUG_INFO_BTF_MODULES=y", "CONFIG_DYNAMIC_FTRACE_WITH_DIRECT_CALLS=y"].allSatisfy { option in
            lines.contains { $0.elementsEqual(option.utf8) }
        }
    }

    private static var kernelRelease: String {
        (HostFile.text("/proc/sys/kernel/osrelease") ?? "").filter { !$0.isNewline }
    }

    private static func memory() -> Int {
        let line = (HostFile.text("/proc/meminfo") ?? "").split(whereSeparator: \.isNewline).first
        return line?.split(separator: " ").dropFirst().first.flatMap { Int($0) }.map { $0 * 1024 } ?? 0
    }
}

private struct StorageSettings: Decodable {
    var engine: StorageEngine
}

private func decoded<Value: Decodable>(_ type: Value.Type, at path: String) -> Value? {
    HostFile.read(path).flatMap { try? JSONDecoder().decode(type, from: Data($0)) }
}
