import Dispatch
import EngineTypes
import FoundationEssentials
import Hosts
import Logging
import Planning
import Router
import RouterProtocol
import Systems
import Timeouts

/// Reads the state of this host's MariaDB from systemd, from Galera's files and from the server.
struct LocalMemberProbe: Sendable {
    /// The prefix of the file paths that are read. It is empty except in tests.
    var root = ""
    var unit: @Sendable () async -> SystemBus.Values? = {
        await SystemBus.read([.load, .active, .process, .start], of: [DatabaseNames.unit], within: .seconds(30))?.values
            .first
    }
    var status: @Sendable () async throws -> [String: String] = {
        try await LocalServer.values(of: LocalMemberProbe.statusQueries, socket: DatabaseNames.socket)
    }
    var threads: @Sendable () async throws -> ServerThreads = { try await ServerThreads.read(within: .seconds(3)) }

    private var data: String { root + DatabaseNames.data }

    func read() async throws -> HostDatabase {
        guard let unit = await unit() else {
            throw Failure(
                .timeout,
                "systemd did not report the state of MariaDB",
                next: "run `systemctl status mariadb` on the host"
            )
        }
        guard unit[.load] == "loaded" else { return HostDatabase(unit: .absent) }
        var host = HostDatabase(unit: Self.states[UnitState(name: unit[.active] ?? "")] ?? .stopped)
        // Detect a manual stop of MariaDB from marker files, because systemd forgets a disabled, inactive unit.
        host.isHeld = host.unit == .stopped && has(DatabaseNames.ran) && !has(DatabaseNames.wanted)
        let arguments = HostFile.text("/proc/\(unit[.process] ?? "0")/cmdline")?.split(separator: "\0") ?? []
        host.isBootstrapping = has(DatabaseNames.newCluster) || arguments.contains("--wsrep-new-cluster")
        host.forks = HostFile.json([HostDatabase.Fork].self, at: root + DatabaseNames.forks) ?? []
        let state = parseStateFile("grastate.dat")
        host.wasLast = state["safe_to_bootstrap"] == [["1"]]
        host.view = view()
        host.room = HostFacts.disk(data).map { $0.total - $0.used }
        if !HostFile.exists("\(data)/grastate.dat") { host.loose = try standaloneDatabases() }
        let probe = ActivityProbe(root: root, server: unit[.process].flatMap { Int($0) } ?? 0)
        if host.unit == .running {
            recordRun()
            host.stale = staleFiles(since: unit[.start].flatMap { Double($0) } ?? 0)
            host.live = (try? await status()).map(Self.live)
            if host.live != nil, let threads = try? await threads() {
                host.statement = threads.statement
                host.activity = probe.appliers(threads)
            }
        } else if !host.isDown {
            host.activity = probe.wholeServer()
        } else if isRecovering {
            return .recovering(forks: host.forks)
        } else {
            if host.unit == .failed { host.lastLogLines = await lastLogLines() }
            try await findPosition(of: &host, cluster: state["uuid"]?.last?.first, change: state["seqno"]?.last?.first)
        }
        return host
    }

    /// Whether crash recovery has been running for more than ten seconds. A probe simply waits for a shorter one.
    var isRecovering: Bool {
        let marker = root + DatabaseNames.recovering
        guard let start = FileStamp(marker)?.modified,
            TaskClock.date.timeIntervalSince1970 - start > Self.shortRecoverySeconds,
            let process = HostFile.text(marker).flatMap({ Int($0) })
        else { return false }
        return has("/proc/\(process)")
    }

    private static let shortRecoverySeconds = 10.0

    private static let states: [UnitState: HostDatabase.Unit] = [
        .active: .running, .reloading: .running, .activating: .starting, .deactivating: .stopping,
        .failed: .failed,
    ]

    private func has(_ path: String) -> Bool { HostFile.exists(root + path) }

    /// Parses a Galera state file with `KEY: WORDS` lines. Returns the words of each line, grouped by key.
    private func parseStateFile(_ name: String) -> [String: [[String]]] {
        (HostFile.untrustedText("\(data)/\(name)") ?? "").split(separator: "\n").reduce(into: [:]) { all, line in
            let words = line.split { $0 == ":" || $0 == " " }.map(String.init)
            if let key = words.first { all[key, default: []].append(Array(words.dropFirst())) }
        }
    }

    private func view() -> HostDatabase.View? {
        let view = parseStateFile("gvwstate.dat")
        guard let number = view["view_id"]?.last?.last.flatMap({ Int($0) }) else { return nil }
        return .init(
            number: number,
            members: (view["member"] ?? []).compactMap(\.first),
            own: view["my_uuid"]?.last?.first ?? ""
        )
    }

    private func standaloneDatabases() throws -> [String] {
        guard FileSystem.isDirectory("\(data)/mysql") else { return [] }
        return try FileSystem.names(in: data, directoriesOnly: true).filter {
            !$0.hasPrefix("#") && $0 != "lost+found" && !DatabaseNames.ownDatabases.contains($0)
        }
    }

    private func recordRun() {
        for path in [DatabaseNames.position, DatabaseNames.wanted] {
            Logger.agent.attempt("removing \(path)") { try HostFile.remove(root + path) }
        }
        if !has(DatabaseNames.ran) {
            Logger.agent.attempt("recording that MariaDB has run") {
                try HostFile.write(root + DatabaseNames.ran, [], owner: nil, group: nil)
            }
        }
    }

    /// Returns the configuration files that changed after the server started.
    ///
    /// - Parameter start: the server's start time, in microseconds on the monotonic clock.
    private func staleFiles(since start: Double) -> [String] {
        let age = Double(DispatchTime.now().uptimeNanoseconds) / 1e9 - start / 1e6
        let started = TaskClock.date.timeIntervalSince1970 - age
        return DatabaseNames.startFiles.filter { FileStamp(root + $0)?.modified ?? 0 > started }
    }

    private func lastLogLines() async -> String? {
        let log = Command("journalctl", ["-u", DatabaseNames.unit, "-n", "3", "--no-pager", "-o", "cat"])
        let lines = (try? await Shell.run(log))?.lines ?? []
        return lines.isEmpty ? nil : lines.joined(separator: "\n")
    }

    private func findPosition(of host: inout HostDatabase, cluster: String?, change: String?) async throws {
        guard let cluster, cluster != "00000000-0000-0000-0000-000000000000" else { return }
        if let change = change.flatMap({ Int($0) }), change >= 0 { return host.position = .init(cluster, change) }
        // Skip crash recovery if the disk is too full for it. After an unclean shutdown, the Galera position (the last
        // committed transaction) then stays unknown.
        guard host.room ?? 0 >= HostDatabase.rejoinFreeBytes else { return }
        let result = try await Shell.run(DatabaseCommands.findPosition)
        if result.status == DatabaseCommands.recoveryInProgress { return host = .recovering(forks: host.forks) }
        guard result.succeeded else { return host.unreadable = Failure.tail(result.errors, lines: 6) }
        guard let line = result.lines.first else { return }
        let words = line.split(separator: ":").map(String.init)
        // Report an unparsable Galera position as an error. Otherwise the data would seem never to have been in a
        // cluster.
        guard words.count == 2, let found = Int(words[1]) else { return host.unreadable = "position \(line)" }
        if found >= 0 { host.position = .init(words[0], found) }
    }

    private static let statusQueries = [
        """
        SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_status', 'wsrep_ready', 'wsrep_local_state', \
        'wsrep_cluster_size', 'wsrep_cluster_state_uuid', 'wsrep_last_committed', 'wsrep_local_recv_queue', \
        'wsrep_local_cached_downto', 'wsrep_replicated_bytes', 'wsrep_received_bytes', 'Uptime', 'Threads_connected')
        """,
        "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'wsrep_desync', 'wsrep_on', 'wsrep_dbug_option')",
    ]

    private static func live(_ status: [String: String]) -> HostDatabase.Live {
        func number(_ name: String) -> Int { status[name].flatMap { Int($0) } ?? 0 }
        let version = status["version"].map { String($0.prefix { $0 != "-" }) } ?? ""
        guard status["wsrep_on"] == "ON" else {
            var live = HostDatabase.Live(isPrimary: true, position: .init("", 0))
            live.seconds = number("Uptime")
            live.connections = number("Threads_connected")
            live.version = version
            return live
        }
        var live = HostDatabase.Live(
            isPrimary: status["wsrep_cluster_status"] == "Primary",
            isReady: status["wsrep_ready"] == "ON",
            state: number("wsrep_local_state"),
            size: number("wsrep_cluster_size"),
            position: .init(status["wsrep_cluster_state_uuid"] ?? "", number("wsrep_last_committed")),
            queue: number("wsrep_local_recv_queue"),
            keptFrom: number("wsrep_local_cached_downto")
        )
        live.changedBytes = number("wsrep_replicated_bytes") + number("wsrep_received_bytes")
        live.seconds = number("Uptime")
        live.connections = number("Threads_connected")
        live.version = version
        live.isDesynced = status["wsrep_desync"] == "ON"
        if status[MajorityExemption.variable] == MajorityExemption.value { live.isExemptFromMajority = true }
        return live
    }
}
