import EngineTypes
import FoundationEssentials
package import Planning

extension Mount: BatchObservedResource {
    private static let unitPath = "/etc/systemd/system/\(unit)"

    package func observe() async throws -> Observed { try await observe(in: .of([.mount(self)])) }

    func observe(in overview: BatchedHostState) async throws -> Observed {
        let saved = HostFile.text(Self.unitPath)
        let enabled = overview.units[Self.unit]?["UnitFileState"].map(UnitFileState.init(name:)) == .enabled
        guard let type = Self.mounted(at: path) else {
            let files = FileManager.default
            // Ignore empty directories, because mounting over them hides no data.
            let strangers = ((try? files.contentsOfDirectory(atPath: path)) ?? []).filter { name in
                (try? files.contentsOfDirectory(atPath: "\(path)/\(name)"))?.isEmpty != true
            }
            return Observed(type: nil, strangers: strangers.sorted(), saved: saved, enabled: enabled)
        }
        return Observed(type: type, problem: await problem(), saved: saved, enabled: enabled)
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        let mounted = Self.mounted(at: path)
        if mounted == nil { try await seal(report: report) }
        // When the CephFS client changes, stop the old unit first. Only that unit can flush and stop its client.
        let changesClient = mounted != nil && mounted != type && HostFile.exists(Self.unitPath)
        if changesClient {
            await report("unmounting \(path)")
            try await Shell.check(
                Command("systemctl", ["stop", Self.unit], timeout: 420),
                what: "unmounting \(path) failed"
            )
        }
        try HostFile.write(Self.unitPath, Array(text.utf8))
        try await Systemd.enableAndReload(Self.unit)
        switch (mounted, change.action) {
        case (type, .create), (type, .change): return
        case (nil, _):
            _ = try await Shell.run(Command("systemctl", ["reset-failed", Self.unit]))
            await report("mounting \(path)")
            try await Systemd.act("restart", Self.unit)
        default: try await Systemd.act("restart", Self.unit)
        }
        guard Self.mounted(at: path) == type else {
            throw Failure(
                .failed,
                "\(Self.unit) is running, but nothing is mounted at \(path)",
                next: "read `journalctl -u \(Self.unit)` on the host"
            )
        }
    }

    /// Returns the type of the file system mounted at `path`. It reads only `mountinfo`, so a hung mount cannot block
    /// it.
    package static func mounted(at path: String) -> String? {
        let lines = (HostFile.text("/proc/self/mountinfo") ?? "").split(separator: "\n")
        let own = lines.last { line in
            let words = line.split(separator: " ")
            return words.count > 4 && words[4] == path
        }
        guard let words = own?.split(separator: " "), let dash = words.firstIndex(of: "-"), dash + 1 < words.count
        else {
            return nil
        }
        return String(words[dash + 1])
    }

    /// Returns the error of a broken mount, using a `stat` process that can be killed. A timeout is not reported,
    /// because Ceph may lack its quorum, and remounting would not help.
    private func problem() async -> String? {
        guard let asked = try? await Shell.run(Command("stat", ["-f", path], timeout: 3)), !asked.succeeded else {
            return nil
        }
        return Failure.tail(asked.errors, lines: 1)
    }

    /// Makes the empty mount point immutable, so that not even root can write there while nothing is mounted.
    private func seal(report: Reporter) async throws {
        let strangers = try await observe().strangers
        guard strangers.isEmpty else {
            throw Failure(
                .refused,
                "\(path) is not empty: \(strangers.prefix(5).joined(separator: ", "))",
                next:
                    "move its contents elsewhere (run `chattr -i \(path)` first if that is denied), then run `trivet apply` again"
            )
        }
        try HostFile.makeDirectory(path)
        let sealed = try await Shell.run(Command("chattr", ["+i", path]))
        if !sealed.succeeded {
            await report(
                "the mount point \(path) cannot be made immutable on this host: \(Failure.tail(sealed.errors))"
            )
        }
    }

    package static func retire(_ path: String) async throws {
        _ = try await Shell.run(Command("systemctl", ["disable", "--now", "-q", unit], timeout: 120))
        try HostFile.remove(unitPath)
        try await Systemd.reload()
        if mounted(at: path) == nil { _ = try await Shell.run(Command("chattr", ["-i", path])) }
    }
}
