import EngineTypes
import Glibc
package import Planning
import Synchronization
import Timeouts

extension Unit: BatchObservedResource {
    /// The systemd properties to query. A reload updates the state-change timestamp, but not the start timestamp.
    static let properties: [SystemBus.Property] = [.active, .file, .start, .change]

    package func observe() async throws -> Observed { try await observe(in: .of([.unit(self)])) }

    func observe(in overview: BatchedHostState) async throws -> Observed {
        let shown = overview.units[name] ?? [:]
        let active = shown["ActiveState"].map(UnitState.init(name:)) ?? .inactive
        let isActive = active == .active
        let stale = isActive ? Self.files(watches, since: shown["ExecMainStartTimestampMonotonic"]) : []
        let unread = isActive ? Self.files(reloads, since: shown["StateChangeTimestampMonotonic"]) : []
        let check = if let whole, isActive { try await Shell.run(whole) } else { CommandResult(status: 0) }
        return Observed(
            active: active,
            enabled: UnitFileState(name: shown["UnitFileState"] ?? ""),
            stale: stale,
            unread: unread,
            isWhole: check.succeeded,
            lack: check.succeeded ? nil : check.lines.first
        )
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        try await Systemd.enableAndReload(name)
        // Reset the start limit of a failed unit. Then act on its current state, which may differ from the plan's.
        _ = try await Shell.run(Command("systemctl", ["reset-failed", name]))
        let now = try await observe()
        let isCurrent = now.stale.isEmpty && now.isWhole
        switch (now.active, isCurrent && now.unread.isEmpty, change.action) {
        case (.active, true, .create), (.active, true, .change): break
        case (.active, _, _) where isCurrent && change.action != .restart:
            await report("reloading \(name)")
            try await Systemd.act("reload-or-restart", name)
        case (.active, _, _):
            await report("restarting \(name)")
            try await Systemd.act("restart", name, alternative: alternative)
        default:
            await report("starting \(name)")
            try await Systemd.act("start", name, alternative: alternative)
        }
        if let ready {
            await report("waiting for \(name)")
            if worksBeforeReady == true { try await waitWhileWorking(until: ready) }
            try await wait(for: ready, seconds: 90, "did not become ready")
        }
        if change.oneAtATime, let rejoined {
            try await wait(for: rejoined, seconds: 60, "did not rejoin the other hosts")
        }
    }

    /// Returns the paths that were modified after a timestamp of the monotonic clock.
    private static func files(_ paths: [String], since microseconds: String?) -> [String] {
        guard let since = microseconds.flatMap(Double.init), since > 0 else { return [] }
        let moment = seconds(CLOCK_REALTIME) - seconds(CLOCK_MONOTONIC) + since / 1e6
        return paths.filter { path in FileStatus(path).map { $0.modified > moment } ?? false }
    }

    private static func seconds(_ clock: clockid_t) -> Double {
        var now = timespec()
        unsafe clock_gettime(clock, &now)
        return Double(now.tv_sec) + Double(now.tv_nsec) / 1e9
    }

    /// Repeats a check command until it succeeds.
    ///
    /// - Parameter what: the clause for the timeout error, such as `did not become ready`.
    private func wait(for command: Command, seconds: Double, _ what: String) async throws {
        let name = name
        let words = Mutex("")
        try await withDeadline(seconds: seconds) {
            while true {
                let result = try await Shell.run(command)
                if result.succeeded { return }
                words.withLock { $0 = result.errors }
                try await Task.sleep(for: .milliseconds(200))
            }
        } onExpiry: {
            Failure(
                .timeout,
                "\(name) is running but \(what) within \(Int(TimeoutFactor.stretch(seconds))) s",
                words: Failure.tail(words.withLock { $0 }),
                next: "read `journalctl -u \(name)` on the host, then run `trivet apply` again"
            )
        }
    }
}

/// Controls systemd through `systemctl`.
package enum Systemd {
    package static func show(_ unit: String, _ properties: [String]) async throws -> [String: String] {
        try await show([unit], properties)[unit] ?? [:]
    }

    /// Returns the properties of several units, by unit name.
    static func show(_ units: [String], _ properties: [String]) async throws -> [String: [String: String]] {
        guard !units.isEmpty else { return [:] }
        let all = Command("systemctl", ["show"] + units + ["-p", properties.joined(separator: ",")])
        let paragraphs = read(try await Shell.run(all).output)
        if paragraphs.count == units.count { return Dictionary(zip(units, paragraphs)) { first, _ in first } }
        // systemd prints nothing for an invalid unit name, so query each unit separately to match the results.
        guard units.count > 1 else { return [:] }
        var each: [String: [String: String]] = [:]
        for unit in units { each.merge(try await show([unit], properties)) { first, _ in first } }
        return each
    }

    /// Parses the output of `systemctl show`, which has one paragraph per unit.
    static func read(_ output: String) -> [[String: String]] {
        let lines = output.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.split(whereSeparator: \.isEmpty).map { paragraph in
            paragraph.reduce(into: [:]) { properties, line in
                guard let split = line.firstIndex(of: "=") else { return }
                properties[String(line[..<split])] = String(line[line.index(after: split)...])
            }
        }
    }

    package static func reload() async throws {
        try await Shell.check(Command("systemctl", ["daemon-reload"]))
    }

    /// Makes systemd read a unit's files and start it at boot. It reloads only once, because a reload takes seconds on
    /// a slow host.
    package static func enableAndReload(_ unit: String) async throws {
        try await enable(unit)
        try await reload()
    }

    private static func enable(_ unit: String) async throws {
        // Unmask the unit even though it was masked on purpose. The estate needs it, and the plan shows the change.
        let state = UnitFileState(name: try await show(unit, ["UnitFileState"])["UnitFileState"] ?? "")
        if [.masked, .maskedRuntime].contains(state) {
            try await Shell.check(Command("systemctl", ["unmask", "--no-reload", unit]))
        }
        guard state.needsEnabling else { return }
        try await Shell.check(
            Command("systemctl", ["enable", "-q", "--no-reload", unit]),
            what: "enabling \(unit) failed"
        )
    }

    /// Starts, restarts or reloads a unit.
    ///
    /// - Throws: ``Failure`` with the unit's last log lines.
    package static func act(_ verb: String, _ unit: String, alternative: String? = nil) async throws {
        var attempts = 0
        while true {
            let result = try await Shell.run(Command("systemctl", [verb, unit], timeout: 420))
            guard !result.succeeded else { return }
            let log = try await Shell.run(Command("journalctl", ["-u", unit, "-n", "12", "--no-pager", "-o", "cat"]))
            attempts += 1
            // Retry a socket unit, because its address may stay in use for a moment after its service has stopped.
            if unit.hasSuffix(".socket"), attempts < 10, log.output.contains("Address already in use") {
                try await Task.sleep(for: .milliseconds(500))
                continue
            }
            throw Failure(
                .refused,
                "\(verb)ing \(unit) failed",
                words: Failure.tail(log.output.isEmpty ? result.errors : log.output),
                next: "read `journalctl -u \(unit)` on the host, fix it, then run `trivet apply` again"
                    + (alternative.map { ". If it cannot run there, \($0)" } ?? "")
            )
        }
    }
}
