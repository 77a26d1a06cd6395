import FoundationEssentials
import Hosts
import Planning

/// Does to a lab host what a provider does before a server's first boot.
struct FirstBootSetup {
    let lab: Lab
    let paths: LabPaths

    /// Generates an SSH key pair at `path` unless one exists.
    static func makeKey(_ path: String, comment: String) async throws {
        guard !FileManager.default.fileExists(atPath: path) else { return }
        try await Shell.check(Command("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path]))
    }

    /// Writes the initial configuration into a host's root file system. It does so only once, to preserve later
    /// changes.
    func writeInitialFiles(_ host: LabHost) async throws {
        let place = paths.host(host.name, of: lab.name)
        guard !FileManager.default.fileExists(atPath: place.machineID) else { return }
        try await Self.makeKey(place.hostKey, comment: "root@\(host.name)")
        try deliver(host.delivery, into: place.root)
        try FileManager.default.removeIfPresent(place.root + "/etc/resolv.conf")
        try write(try resolver(), place.root + "/etc/resolv.conf")
        try copyHostKey(place)
        try authorize(place, host.delivery)
        if let settings = lab.clockSettings(of: host) {
            let directory = place.root + "/etc/chrony/conf.d"
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            // chrony reads this file after `trivet.conf`, and the last value wins.
            try write(settings, directory + "/zz-trivet-lab.conf")
        }
        let identity = UUID().uuidString.lowercased().filter { $0 != "-" } + "\n"
        try write(identity, place.root + "/etc/machine-id")
        try write(identity, place.machineID)
    }

    private func deliver(_ delivery: Delivery, into root: String) throws {
        let files = FileManager.default
        try write("\(delivery.hostname)\n", root + "/etc/hostname")
        let ownName = delivery.isCloudImage ? "" : "127.0.1.1 \(delivery.hostname)\n"
        try write("127.0.0.1 localhost\n\(ownName)", root + "/etc/hosts")
        for path in ["/etc/localtime", "/etc/default/locale"] { try files.removeIfPresent(root + path) }
        let zone = "/usr/share/zoneinfo/\(delivery.timeZone)"
        try files.createSymbolicLink(atPath: root + "/etc/localtime", withDestinationPath: zone)
        for path in ["/etc/locale.conf", "/etc/default/locale"] { try write("LANG=\(delivery.locale)\n", root + path) }
        if delivery.isCloudImage {
            let lists = root + "/var/lib/apt/lists"
            for name in try FileSystem.names(in: lists) where name.contains("_") {
                try files.removeItem(atPath: "\(lists)/\(name)")
            }
        } else {
            let passwords = "PasswordAuthentication yes\nPermitRootLogin yes\n"
            try write(passwords, root + "/etc/ssh/sshd_config.d/50-cloud-init.conf")
        }
    }

    /// Collects a virtual machine's files in the host's `root` directory, from where they are copied to its disk.
    func configureVirtualMachine(_ host: LabHost) async throws {
        let place = paths.host(host.name, of: lab.name)
        for directory in ["/etc/ssh/sshd_config.d", "/etc/default", "/etc/network", "/root/.ssh", "/home/admin/.ssh"] {
            try FileManager.default.createDirectory(atPath: place.root + directory, withIntermediateDirectories: true)
        }
        try await writeInitialFiles(host)
        try write(NetworkCommands.interfaces(of: host), place.root + "/etc/network/interfaces")
        try await Self.makeKey(place.root + "/etc/ssh/trivet-lab-key", comment: "trivet lab shell")
        let key = try String(contentsOfFile: paths.key(lab.name) + ".pub", encoding: .utf8)
        try write(key, place.root + "/etc/ssh/trivet-lab-authorized_keys")
    }

    /// Returns this machine's `resolv.conf`. With systemd-resolved it uses the upstream servers, because lab hosts
    /// cannot reach the stub resolver on this machine's loopback interface.
    private func resolver() throws -> String {
        let text = try String(contentsOfFile: "/etc/resolv.conf", encoding: .utf8)
        guard text.contains("nameserver 127.0.0.53") else { return text }
        return try String(contentsOfFile: "/run/systemd/resolve/resolv.conf", encoding: .utf8)
    }

    private func copyHostKey(_ place: HostPaths) throws {
        for suffix in ["", ".pub"] {
            let target = place.root + "/etc/ssh/ssh_host_ed25519_key" + suffix
            try FileManager.default.removeIfPresent(target)
            try FileManager.default.copyItem(atPath: place.hostKey + suffix, toPath: target)
        }
    }

    private func authorize(_ place: HostPaths, _ delivery: Delivery) throws {
        let key = try String(contentsOfFile: paths.key(lab.name) + ".pub", encoding: .utf8)
        let advice = #"echo 'Please login as the user \"admin\" rather than the user \"root\".';echo;exit 142"#
        try write(
            delivery.isCloudImage ? "command=\"\(advice)\" \(key)" : key,
            place.root + "/root/.ssh/authorized_keys"
        )
        if delivery.isCloudImage { try write(key, place.root + "/home/admin/.ssh/authorized_keys") }
    }

    /// Overwrites a file in place, so that it keeps its owner.
    private func write(_ text: String, _ path: String) throws {
        try Data(text.utf8).write(to: URL(filePath: path))
    }
}

extension FileManager {
    func removeIfPresent(_ path: String) throws {
        if (try? attributesOfItem(atPath: path)) != nil { try removeItem(atPath: path) }
    }
}
