import DataStores
import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Starts and stops the jobs of this host's copies. Each has a systemd unit, which survives a restart of the agent.
struct CopyUnits: Sendable {
    /// The seconds in which a new job takes its lock.
    private static let startTime = 60.0

    /// The copies on this host, and those that have ended since its boot.
    func statuses() -> [CopyStatus] {
        let files: [String] = ((try? FileSystem.names(in: CopyPaths.states)) ?? []).filter { $0.hasByteSuffix(".json") }
        return files.compactMap { HostFile.json(CopyStatus.self, at: "\(CopyPaths.states)/\($0)") }.map { status in
            guard status.state != .ended, !hasJob(status.name) else { return status }
            let isNew: Bool = status.activity == nil && status.state == .starting
            guard !isNew || TaskClock.date > status.began + Self.startTime else { return status }
            // The job may have ended in order since its state was read.
            var last: CopyStatus = HostFile.json(CopyStatus.self, at: CopyPaths(status.name).state) ?? status
            if last.state != .ended, last.state != .running { last.problem = last.problem ?? "its job was killed" }
            last.state = .ended
            return last
        }
    }

    /// The job lets go of its lock shortly before it ends, so its unit counts too. systemd has this link only while the
    /// unit runs, whereas it may keep the file of one that was killed.
    private func hasJob(_ name: String) -> Bool {
        Inode("/run/systemd/units/invocation:\(CopyPaths(name).unit)") != nil || isLocked(name)
    }

    private func isLocked(_ name: String) -> Bool {
        guard let lock = try? FileLock(ifFree: CopyPaths(name).lock) else { return true }
        lock.release()
        return false
    }

    func start(_ copy: StackCopy) async throws {
        try Self.check(copy.name)
        for restore in copy.past { if let fault = BackupJob.restore(restore).fault { throw Failure(.invalid, fault) } }
        guard !hasJob(copy.name) else {
            throw Failure(
                .locked,
                "\(copy.name) already exists",
                host: copy.host,
                next: "trivet copy \(copy.stack) --remove"
            )
        }
        try CopyStatus(copy).store()
        try await run(.run(copy), in: CopyPaths(copy.name).unit, options: [])
    }

    /// Returns once nothing is left of the copy.
    func remove(_ name: String) async throws {
        try Self.check(name)
        let paths = CopyPaths(name)
        // It fails if there is no such unit.
        _ = try await Shell.run(Command("systemctl", ["stop", paths.unit], timeout: 900))
        if HostFile.exists(paths.directory) { try await removeLeftovers(of: name) }
        try HostFile.remove(paths.state)
    }

    /// Removes the copies whose jobs were killed, or have ended with the host's last boot.
    func sweep() async throws {
        for name in try FileSystem.names(in: CopyPaths.directories) where !hasJob(name) {
            try await removeLeftovers(of: name)
        }
    }

    private func removeLeftovers(of name: String) async throws {
        try await run(.remove(name), in: "trivet-copy-removal-\(name).service", options: ["--wait"])
    }

    private func run(_ job: CopyJob, in unit: String, options: [String]) async throws {
        let command = try job.command(program: HostPaths.binary)
        let request = "\(CopyPaths.states)/\(unit).request"
        try HostFile.makeDirectory(CopyPaths.states)
        try HostFile.write(request, Array((command.input ?? "").utf8), mode: "0600")
        // This frees the name of a killed unit, and fails if there is none.
        _ = try await Shell.run(Command("systemctl", ["reset-failed", unit]))
        let properties = [
            "StandardInput=file:\(request)", "CPUWeight=20", "IOWeight=20", "OOMScoreAdjust=800",
            // The job stops its database servers itself, and must do so before Docker and the volumes go.
            "KillMode=mixed", "TimeoutStopSec=600", "After=docker.service", "After=trivet-mount.service",
        ]
        let own = [
            "--quiet", "--collect", "--unit=\(unit)", "--description=Trivet copy of a stack", "--setenv=HOME=/root",
            "--setenv=LC_ALL=C.UTF-8", "--setenv=\(TimeoutFactor.variable)=\(TimeoutFactor.current)",
        ]
        let words: [String] = own + properties.map { "--property=\($0)" } + options + ["--", command.executable]
        try await Shell.check(
            Command("systemd-run", words + command.arguments, timeout: 900),
            what: "the job \(unit) failed"
        )
    }

    private static func check(_ name: String) throws {
        guard VolumeName.isValid(name) else { throw Failure(.invalid, "`\(name.visible)` is not the name of a copy") }
    }
}
