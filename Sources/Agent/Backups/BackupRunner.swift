import DataStores
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Runs this host's backup jobs one at a time, in a separate systemd unit that survives a restart of the agent. Each
/// job's log records its outcome.
struct BackupRunner: Sendable {
    let host: String
    let settings: @Sendable () -> BackupSettings?
    var logs = "/var/lib/trivet/backups"
    var volumes: any LocalVolumes
    /// Whether the estate has no other host.
    var isAlone = false
    var unit: any BackupUnit = SystemdBackupUnit()
    /// The most recently started job, which counts as running even before it has a log. Jobs have a low CPU weight, so
    /// on a busy host the first line may take many seconds.
    private let newest = ObservableValue<Heading?>(nil)

    /// The first line of a job's log.
    private struct Heading: Equatable {
        var log: String
        var line: String

        init(_ job: BackupJob) throws {
            let text = String(decoding: try StatusCoding.encoder().encode(job), as: UTF8.self)
            log = BackupRunner.name(job)
            line = "\(BackupRecord.begin) \(TaskClock.unixTime) \(text)"
        }
    }

    func start(_ job: BackupJob) async throws {
        guard let settings = settings() else {
            throw Planning.Failure(.invalid, "the estate has no backups", next: "add `backup:` to the estate file")
        }
        let command = try command(job, settings)
        try FileManager.default.createDirectory(atPath: logs, withIntermediateDirectories: true)
        let arguments: [String] = [command.input ?? "", command.executable] + command.arguments
        var words = ""
        // Retry, because systemd keeps the previous job's unit loaded for a moment after it ends.
        for _ in 0..<20 {
            if let current = await records().first(where: \.isRunning) { throw busy("is running: \(current.job)") }
            let heading = try Heading(job)
            let framed = ["sh", "-c", Self.wrapperScript, "trivet-backup", heading.line] + arguments
            let result = try await unit.start(job, running: framed, log: "\(logs)/\(heading.log)")
            guard !result.succeeded else { return newest.put(heading) }
            words = Failure.tail(result.errors)
            try await TaskClock.sleep(for: .milliseconds(250))
        }
        guard await !unit.isAlive() else { throw busy("is starting or ending") }
        // Clients follow jobs through their logs, so the failure is written there too.
        let heading = try Heading(job)
        let record = "\(heading.line)\n\(words)\n\(BackupRecord.end) \(TaskClock.unixTime) 1\n"
        try HostFile.write("\(logs)/\(heading.log)", Array(record.utf8))
        newest.put(nil)
        throw Planning.Failure(.refused, "\(job) could not be started", host: host, words: words)
    }

    private func busy(_ state: String) -> Planning.Failure {
        Planning.Failure(
            .locked,
            "another backup job \(state)",
            host: host,
            next: "run `trivet backup status` to see its progress"
        )
    }

    /// The wrapper script that logs a job's start and exit status, even if systemd stops the job. The unit itself never
    /// fails. The end line is missing only if the host crashed.
    private static let wrapperScript = """
        trap : TERM
        printf '%s\\n' "$1"
        request=$2
        shift 2
        printf %s "$request" | "$@"
        status=$?
        # restic does not wait for its ssh, which would leave the unit loaded.
        while pgrep -s 0 -x ssh > /dev/null; do sleep 0.1; done
        printf '\\n\(BackupRecord.end) %s %s\\n' "$(date +%s)" $status
        """

    /// Returns the name of a job's log file. Backups and restore tests have one per item, and other jobs one per kind.
    private static func name(_ job: BackupJob) -> String {
        let name =
            switch job {
            case .save(let item): "\(item)"
            case .prove(let item, _): "proof@\(item)"
            case .tidy: "tidy"
            case .check: "check"
            case .restore: "restore"
            }
        // Compare bytes, because Swift treats a slash with a combining accent as a different character.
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
            // Read the logs again if the set of running jobs has changed, because another job may have just started.
            guard known.filter(\.isRunning).map(\.began) == unfinished else { continue }
            // Of the unfinished jobs, only the latest can still be running.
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
            let next = "check the name with `trivet backup list`, or choose another with `trivet restore … --as NAME`"
            throw Planning.Failure(.invalid, fault, host: host, next: next)
        }
        if case .restore(let restore) = job, [.estate, .users].contains(restore.item.kind) {
            let next = "run `trivet recover` to restore a whole estate"
            throw Planning.Failure(.invalid, "\(restore.item) cannot be restored on a host", next: next)
        }
        let usesStorage = [.volume, .registry].contains(job.item?.kind)
        let config = usesStorage ? try volumes.config() : nil
        return try BackupJobRequest(job, host: host, settings: settings, volumes: config).command()
    }

    var storeHost: StoreHost { StoreHost(name: host, isAlone: isAlone, volumes: volumes) }
}
