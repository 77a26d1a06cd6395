package import FoundationEssentials
package import Planning
import Systems

/// A host's pending Debian package updates, and whether installed updates still need a reboot.
package struct PackageUpdates: Sendable, Equatable, Codable {
    package struct Package: Sendable, Hashable, Codable {
        package var name: String
        /// The installed version, or nil for a new dependency.
        package var installed: String?
        package var candidate: String
        package var isSecurity: Bool

        package init(_ name: String, installed: String?, candidate: String, isSecurity: Bool = false) {
            self.name = name
            self.installed = installed
            self.candidate = candidate
            self.isSecurity = isSecurity
        }
    }

    package var packages: [Package]
    /// The systemd services that still run outdated code, and `kernel` if the kernel is outdated. Trivet avoids
    /// `needrestart`, which would restart engines such as Docker on its own.
    package var outdated: [String]
    /// APT's error message if it could not list the pending updates.
    package var problem: String?
    /// The time since which a security update or a reboot has been pending.
    package var since: Date?
    /// When Debian's package lists last changed.
    package var listsAt: Date?
    /// Whether the host is a member of the estate's PostgreSQL. Other hosts may have a server of the operator's own.
    package var runsPostgres: Bool?

    package init(_ packages: [Package] = [], outdated: [String] = [], listsAt: Date? = nil) {
        self.packages = packages
        self.outdated = outdated
        self.listsAt = listsAt
    }

    package var security: [Package] { packages.filter(\.isSecurity) }
    package var needsReboot: Bool { !outdated.isEmpty }
    package var isInstalled: Bool { packages.isEmpty && problem == nil }
    /// Whether `trivet host upgrade` has nothing to do.
    package var isComplete: Bool { isInstalled && !needsReboot }
    /// Whether installing the packages restarts Docker or the database under the running containers.
    package var disturbsServices: Bool {
        let engines =
            ["docker.io", "containerd", "mariadb-server", "galera-4"]
            + (runsPostgres == true ? PostgresSystem.servers : [])
        return problem != nil || packages.contains { engines.contains($0.name) }
    }
}

/// The messages about pending updates in `trivet status`.
extension PackageUpdates {
    /// The number of seconds that a security update may stay pending before it counts as a problem.
    private static let overdueAfter = 14.0 * 86400

    /// Returns a warning such as `kestrel needs 2 security updates (docker.io, runc) and a reboot`.
    func note(of host: String, now: Date) -> String? {
        if let problem { return "APT on \(host) cannot list the pending updates: \(problem)" }
        if let listsAt, now.timeIntervalSince(listsAt) > Self.overdueAfter {
            let age = "the package lists of \(host) are \(days(since: listsAt, now)) days old"
            return "\(age): check `systemctl status apt-daily.timer` on that host"
        }
        return isLate(now) ? nil : waiting.map { "\(host) needs \($0)" }
    }

    func problem(of host: String, now: Date) -> String? {
        guard isLate(now), let since else { return nil }
        return waiting.map { "\(host) has been waiting \(days(since: since, now)) days for \($0)" }
    }

    private func isLate(_ now: Date) -> Bool { since.map { now.timeIntervalSince($0) > Self.overdueAfter } ?? false }

    private func days(since date: Date, _ now: Date) -> Int { Int(now.timeIntervalSince(date) / 86400) }

    private var waiting: String? {
        let others = packages.count - security.count
        let parts =
            [Self.count(security.count, "security update").map { "\($0) (\(Self.names(security)))" }]
            + [Self.count(others, security.isEmpty ? "update" : "other update"), needsReboot ? "a reboot" : nil]
        let words = parts.compactMap(\.self)
        guard let last = words.last else { return nil }
        return words.count == 1 ? last : "\(words.dropLast().joined(separator: ", ")) and \(last)"
    }

    private static func names(_ packages: [Package]) -> String {
        let shown = packages.prefix(4).map(\.name).joined(separator: ", ")
        return packages.count > 4 ? "\(shown), …" : shown
    }

    private static func count(_ count: Int, _ what: String) -> String? {
        count == 0 ? nil : "\(count) \(what)\(count == 1 ? "" : "s")"
    }
}

/// The shell commands that list, download and install updates.
extension PackageUpdates {
    /// The packages that Trivet pins with `apt-mark hold`. `trivet host upgrade` upgrades them anyway, but leaves
    /// packages that the operator has pinned.
    static let held = AllSystems.all.flatMap { $0.held }

    /// Lists the pending updates. It changes nothing, takes no lock and runs at the lowest priority.
    package static let look = call("look", timeout: 300)
    /// Refreshes the package lists with `apt-get update`.
    package static let refresh = call("refresh", timeout: 900).whileProgressing
    /// Downloads the pending packages without installing them.
    package static let download = call("download", timeout: 3600).whileProgressing
    /// Installs the pending packages, and completes an interrupted installation.
    package static let install = call("install", timeout: 3600).whileProgressing

    package static let downloadOutside = outside(download)
    package static let installOutside = outside(install)

    /// Runs a command in its own systemd unit, because the agent has few privileges and may restart during an upgrade.
    private static func outside(_ command: Command) -> Command {
        let options = ["--quiet", "--wait", "--pipe", "--collect", "--unit=trivet-upgrade", "--setenv=LC_ALL=C.UTF-8"]
        let waiting = "while systemctl is-active --quiet trivet-upgrade; do sleep 1; done; exec systemd-run \"$@\""
        return Command(
            "sh",
            ["-c", waiting, "sh"] + options + [command.executable] + command.arguments,
            timeout: command.timeout
        )
    }

    private static func call(_ function: String, timeout: Double) -> Command {
        var command = ShellFile(PackageResources.packages_sh)
            .call(function, values: ["HELD": held.joined(separator: "|")], timeout: timeout)
        command.environment = ["LC_ALL": "C.UTF-8"]
        return command
    }

    /// Parses the output of ``look``, the command that lists a host's pending package updates.
    package init(_ result: CommandResult) {
        self.init()
        for line in result.lines {
            let words = line.split(separator: " ")
            guard words.count > 1 else { continue }
            switch words[0] {
            case "Member": runsPostgres = true
            case "Outdated": outdated.append(String(words[1]))
            // APT prints lines like `Inst runc [1.1.15-2] (1.1.15-3 Debian-Security:13/stable-security [amd64])`.
            case "Inst", "Conf":
                guard !packages.contains(where: { $0.name == words[1] }) else { continue }
                let version = line.drop { $0 != "(" }.dropFirst().prefix { $0 != " " && $0 != ")" }
                let installed = words.dropFirst(2).first.flatMap { $0.hasPrefix("[") ? $0.dropFirst().dropLast() : nil }
                packages.append(
                    Package(
                        String(words[1]),
                        installed: installed.map(String.init),
                        candidate: String(version),
                        isSecurity: line.contains("Debian-Security:")
                    )
                )
            default: continue
            }
        }
        packages.sort { $0.name < $1.name }
        if !result.succeeded { problem = Failure.tail(result.errors) }
    }
}
