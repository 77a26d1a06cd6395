import DataStores
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// The backups of this host: a unit of systemd beside the agent, which goes on when the agent restarts. One job at a time, and
/// its log tells how it went.
struct BackupRunner: Sendable {
    let host: String
    let settings: @Sendable () -> BackupSettings?
    var logs = "/var/lib/trivet/backups"
    var volumes: any LocalVolumes
    /// Whether the estate has no other host.
    var isAlone = false
    var unit: any BackupUnit = SystemdBackupUnit()
    /// A job has the lowest weight, so on a busy host it may need many seconds to write its first line. It counts as running meanwhile.
    private let newest = NewsBoard<Heading?>(nil)

    /// The first line of a job's log.
    private struct Heading: Equatable {
        var log: String
        var line: String

        init(_ job: BackupJob) throws {
            let text = String(decoding: try StatusCoding.encoder().encode(job), as: UTF8.self)
            log = BackupRunner.name(job)
            line = "\(BackupRecord.begin) \(Int(Date().timeIntervalSince1970)) \(text)"
        }
    }

    func start(_ job: BackupJob) async throws {
        guard let settings = settings() else {
            throw Planning.Failure(.invalid, "the estate has no backups", next: "write `backup:` in the estate file")
        }
        let command = BackupCommands.guarded(try command(job, settings), for: job, settings: settings)
        try FileManager.default.createDirectory(atPath: logs, withIntermediateDirectories: true)
        var words = ""
        // systemd knows the last job for a moment longer than it runs.
        for _ in 0..<20 {
            if let current = await records().first(where: \.isRunning) { throw busy("runs: \(current.job)") }
            let heading = try Heading(job)
            let framed =
                ["sh", "-c", Self.frame, "trivet-backup", heading.line, command.executable] + command.arguments
            let result = try await unit.start(job, running: framed, log: "\(logs)/\(heading.log)")
            guard !result.succeeded else { return newest.put(heading) }
            words = Failure.tail(result.errors)
            try await Task.sleep(for: .milliseconds(250))
        }
        guard await !unit.isAlive() else { throw busy("is starting or ending") }
        // Whoever follows the jobs reads their logs, so the failure is written there too.
        let heading = try Heading(job)
        let record = "\(heading.line)\n\(words)\n\(BackupRecord.end) \(Int(Date().timeIntervalSince1970)) 1\n"
        try HostFile.write("\(logs)/\(heading.log)", Array(record.utf8))
        newest.put(nil)
        throw Planning.Failure(.refused, "\(job) could not begin", host: host, words: words)
    }

    private func busy(_ state: String) -> Planning.Failure {
        Planning.Failure(
            .locked,
            "another job of the backups \(state)",
            host: host,
            next: "`trivet backup status` tells how far it is"
        )
    }

    /// The unit itself never fails: its log says more, also of a job that systemd ended. Only a host that died leaves no end.
    private static let frame = """
        trap : TERM
        printf '%s\\n' "$1"
        shift
        "$@"
        status=$?
        # restic does not wait for its ssh, which would leave the unit loaded.
        while pgrep -s 0 -x ssh > /dev/null; do sleep 0.1; done
        printf '\\n\(BackupRecord.end) %s %s\\n' "$(date +%s)" $status
        """

    /// A log for each thing that is saved, and one for each other kind of job.
    private static func name(_ job: BackupJob) -> String {
        let name =
            switch job {
            case .save(let item): "\(item)"
            case .prove(let item, _): "proof@\(item)"
            case .tidy: "tidy"
            case .check: "check"
            case .restore: "restore"
            }
        // By bytes: to Swift a slash with an accent is another character.
        return String(decoding: name.utf8.map { $0 == UInt8(ascii: "/") ? UInt8(ascii: "@") : $0 }, as: UTF8.self)
    }

    private func read() -> [BackupRecord] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: logs)) ?? []
        var texts: [String: String] = [:]
        for name in names { texts[name] = HostFile.text("\(logs)/\(name)") }
        if let heading = newest.value, texts[heading.log]?.hasPrefix(heading.line) != true {
            texts[heading.log] = heading.line
        }
        return texts.sorted { $0.key < $1.key }.compactMap { BackupRecord(log: $0.value, host: host, isAlive: true) }
    }

    func records() async -> [BackupRecord] {
        var known = read()
        while known.contains(where: \.isRunning) {
            let isAlive = await unit.isAlive()
            let unfinished = known.filter(\.isRunning).map(\.began)
            known = read()
            // One may have ended, and another begun, since the logs were read.
            guard known.filter(\.isRunning).map(\.began) == unfinished else { continue }
            // Only the youngest can be the one that runs.
            let youngest = known.filter(\.isRunning).max { $0.began < $1.began }
            return known.map { record in
                var record = record
                record.isRunning = isAlive && record == youngest
                return record
            }
        }
        return known
    }

    func command(_ job: BackupJob, _ settings: BackupSettings) throws -> Command {
        if let fault = job.fault {
            let next = "`trivet backup list` shows all backups; `trivet restore … --as NAME` gives one another name"
            throw Planning.Failure(.invalid, fault, host: host, next: next)
        }
        switch job {
        case .tidy: return BackupCommands.tidy(settings)
        case .check(let part): return BackupCommands.check(part: part)
        case .save(let item): return try saveCommand(for: item, estate: settings.estate)
        case .prove(let item, let rows): return try store(of: item).testCommand(for: item, rows: rows, on: storeHost)
        case .restore(let restore): return try restoreCommand(for: restore)
        }
    }

    var storeHost: StoreHost { StoreHost(name: host, isAlone: isAlone, volumes: volumes) }

    private func saveCommand(for item: BackupItem, estate: String) throws -> Command {
        switch item.kind {
        case .estate: BackupCommands.saveEstate(estate)
        case .users: BackupCommands.saveUsers(estate: estate)
        case .registry: VolumeScripts(config: try volumes.config()).saveRegistry(estate: estate)
        case .certificates: BackupCommands.saveCertificates(estate: estate)
        default: try store(of: item).saveCommand(for: item, estate: estate, on: storeHost)
        }
    }

    private func restoreCommand(for restore: BackupRestore) throws -> Command {
        switch restore.item.kind {
        case .registry: VolumeScripts(config: try volumes.config()).restoreRegistry(restore)
        case .certificates: BackupCommands.restoreCertificates(restore)
        default: try store(of: restore.item).restoreCommand(for: restore, on: storeHost)
        }
    }

    private func store(of item: BackupItem) throws -> any DataStore {
        guard let store = item.store else {
            throw Planning.Failure(
                .invalid,
                "\(item) is not restored on a host",
                next: "`trivet recover` restores a whole estate"
            )
        }
        return store
    }
}
