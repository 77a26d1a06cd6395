package import FoundationEssentials

/// The current state of a lab host, as shown by `trivet lab status`.
package struct LabHostStatus: Sendable, Equatable, Codable {
    package enum Power: String, Sendable, Codable {
        case running, off
    }
    package var lab: String
    package var host: String
    package var power: Power
    /// The networks from which the host is disconnected: `private`, `outside` or both.
    package var cut: [String]
    package var outside: String
    package var `private`: String
    /// The SSH login, such as `root@198.18.1.1`.
    package var login: String?
    package var release: String
    /// The host's virtualisation type: `container`, `kvm` or `emulation`.
    package var machine: String
    /// The host's boot time, or nil while it is off.
    package var since: Date?
    /// The PID of the host's init or QEMU process on this machine.
    package var process: Int32?

    /// The state for display: `running`, `off`, or `cut` with the disconnected networks.
    package var state: String {
        switch power {
        case .off: "off"
        case .running: cut.isEmpty ? "running" : "cut (\(cut.joined(separator: ", ")))"
        }
    }
}

extension Lab {
    /// Returns the current power and network state of every host.
    package func status() async throws -> [LabHostStatus] {
        var all: [LabHostStatus] = []
        for host in members {
            let pid = try await power(of: host, paths: LabPaths()).process(of: host)
            let age: Int? = if let pid { try await Processes.age(of: pid) } else { nil }
            let cut = pid == nil ? [] : try await HostCables.cut(host)
            all.append(
                LabHostStatus(
                    lab: name.text,
                    host: host.name,
                    power: pid == nil ? .off : .running,
                    cut: cut.map { $0 == .inside ? "private" : "outside" },
                    outside: host.outsideAddress,
                    private: host.privateAddress,
                    login: host.login,
                    release: system.description,
                    machine: (isVirtual(host) ? virtualMachines?.accelerator.rawValue : nil) ?? "container",
                    since: age.map { Date(timeIntervalSinceNow: -Double($0)) },
                    process: pid
                )
            )
        }
        return all
    }
}
