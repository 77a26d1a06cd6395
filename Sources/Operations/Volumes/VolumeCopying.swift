import AgentAPI
import Estate
import Hosts
import Planning
import Synchronization
import Systems
import Workspace

/// Copies files into a volume. It reserves the volume, sends the files, compares until nothing differs and releases it.
struct VolumeCopying: Workflow {
    let context: OperationContext
    let volume: String
    let source: CopySource
    let target: Host
    var isExact = false

    private var connector: Connector { workspace.connector }
    private var client: VolumeClient { VolumeClient(context) }

    func run() async throws {
        let interrupts = dialogue.catchInterrupts()
        let path = try await reserve()
        do {
            let summary: String = try await dialogue.withProgressLine("copying") { (ticker: ProgressTicker) in
                try await fill(path, CopyReport(ticker: ticker), stopping: { interrupts.stopping })
            }
            let detail = "from \(source.text): \(summary)"
            try await client.submit(VolumesAPI.endFilling, makeRequest(detail), on: target.name)
            say("copied \(source.text) into \(volume): \(summary); all contents were verified")
        } catch {
            // If this request fails, the agent releases the volume by itself once no copy is running.
            _ = try? await client.submit(VolumesAPI.endFilling, makeRequest(nil), on: target.name)
            guard !interrupts.stopping else {
                throw Failure(.interrupted, "the copy was interrupted", next: "run the same command to resume")
            }
            throw error
        }
    }

    /// Copies and verifies the files, and returns their number and size.
    private func fill(_ path: String, _ report: CopyReport, stopping: () -> Bool) async throws -> String {
        let isNew = try await perform(
            VolumeTransfer.firstFile(in: path),
            what: "listing the files of \(volume) failed"
        )
        .isEmpty
        var place = CopyTarget(place: path, isNew: isNew || isExact)
        place.isExact = isExact
        place.hasFiles = !isNew
        try await send(to: place, report, stopping: stopping)
        report.begin("removing temporary files")
        try await perform(
            VolumeTransfer.tidy(path),
            what: "all files were copied, but the temporary files could not be removed"
        )
        return report.summary
    }

    private func makeRequest(_ detail: String?) -> VolumeRequest {
        var request = VolumeRequest(volume: volume, who: dialogue.operatorName)
        request.detail = detail
        return request
    }

    /// Reserves the volume for this copy, and returns its path on the receiving host.
    private func reserve() async throws -> String {
        guard let path = try await client.submit(VolumesAPI.beginFilling, makeRequest(nil), on: target.name).path else {
            throw Failure(.failed, "the agent runs a different version of Trivet", next: "trivet apply")
        }
        return path
    }

    private func send(to place: CopyTarget, _ report: CopyReport, stopping: () -> Bool) async throws {
        try await pass(to: place, isCheck: false, report)
        // Each comparison pass also sends the files that changed at the source during the previous pass.
        for _ in 1...3 {
            guard !stopping() else { throw CancellationError() }
            _ = try await reserve()
            let before = report.changes
            report.begin("comparing")
            let isWhole = try await pass(to: place, isCheck: true, report)
            guard !isWhole || report.changes != before else { return }
        }
        throw Failure(
            .refused,
            "files at \(source.text) keep changing while they are copied",
            next: "stop the programs that write to them, then run the same command again"
        )
    }

    /// Runs rsync once. Returns false if source files vanished during the run.
    @discardableResult
    private func pass(to place: CopyTarget, isCheck: Bool, _ report: CopyReport) async throws -> Bool {
        // Give each rsync pass its own random token, so that a late cleanup of the previous pass does not affect this
        // one.
        var place = place
        place.token = String(UInt64.random(in: 0 ... .max), radix: 36)
        let status = try await perform(command(to: place, isCheck: isCheck), to: place, report)
        switch status {
        case 0: return true
        case VolumeTransfer.vanished: return false
        case VolumeTransfer.noRsync: throw missing
        case VolumeTransfer.noSource:
            throw Failure(.invalid, "\(source.text) is not a readable directory")
        case VolumeTransfer.noFiles:
            throw Failure(
                .refused,
                "\(source.text) has no files, so the files of \(volume) were not deleted",
                next: "check that the source is mounted. To empty the volume, run `trivet volume remove \(volume)`"
            )
        case VolumeTransfer.tooLate:
            throw Failure(
                .refused,
                "the copy did not start in time, so \(target.name) released the volume \(volume)",
                next: "run the same command again"
            )
        case VolumeTransfer.busy:
            throw Failure(
                .locked,
                "another copy into \(volume) is under way",
                host: target.name,
                next: "wait until it is done, then run the same command again"
            )
        default:
            let kept = ". Until then, anything that the copy has replaced is in the volume's `.trivet-copy/replaced-*`"
            throw Failure(
                .refused,
                "copying \(source.text) into \(volume) failed (status \(status))",
                words: report.words,
                next: "fix the error, then run the same command again; files that were already copied are skipped"
                    + (place.hasFiles ? kept : "")
            )
        }
    }

    /// Runs the copy command, and meanwhile keeps renewing the lease that tells the receiving host that the copy is
    /// still alive.
    private func perform(_ command: Command, to place: CopyTarget, _ report: CopyReport) async throws -> Int32 {
        try await withThrowingTaskGroup(of: Int32?.self) { group in
            group.addTask { try await programs.follow(command) { report.read($0) } }
            group.addTask {
                await renew(place)
                return nil
            }
            defer { group.cancelAll() }
            for try await status in group { if let status { return status } }
            throw CancellationError()
        }
    }

    /// Renews the copy's lease periodically. A failed renewal is ignored, because the next one makes up for it.
    private func renew(_ place: CopyTarget) async {
        while (try? await Task.sleep(for: .seconds(CopyTarget.leaseSeconds / 4))) != nil {
            _ = try? await connections.withAny([target], fallback: false) { session in
                try await session.run(place.renewal)
            }
        }
    }

    private var missing: Failure {
        Failure(
            .refused,
            "rsync is missing on \(target.name) or on the source machine",
            next: "run `trivet apply` to install it on hosts, or `apt-get install rsync` on other machines"
        )
    }

    private func command(to place: CopyTarget, isCheck: Bool) -> Command {
        func sender(_ path: String, asRoot: Bool = false) -> String {
            VolumeTransfer.sender(
                path,
                isCheck: isCheck,
                isNew: place.isNew,
                isExact: isExact,
                hasFiles: place.hasFiles,
                asRoot: asRoot
            )
        }
        switch source {
        case .host(let host, let path) where host.name == target.name:
            return within(place, path, isCheck)
        case .local(let path) where target.ssh == .local:
            return within(place, path, isCheck)
        case .local(let path):
            return between(Command("sh", ["-c", sender(path)]), place)
        case .host(let host, let path):
            return between(connector.command(for: host, script: sender(path)), place)
        case .elsewhere(let login, let path):
            return between(connector.command(login: login, script: sender(path, asRoot: true)), place)
        }
    }

    private func within(_ place: CopyTarget, _ path: String, _ isCheck: Bool) -> Command {
        connector.command(for: target, script: VolumeTransfer.within(place, from: path, isCheck: isCheck))
    }

    private func between(_ sender: Command, _ place: CopyTarget) -> Command {
        let receiver = connector.command(for: target, script: VolumeTransfer.receiver(place))
        return VolumeTransfer.between(sender, receiver)
    }

    /// Runs a command for the copy, and returns its standard output.
    @discardableResult
    private func perform(_ command: Command, what: String) async throws -> String {
        let result = try await connections.withAny([target], fallback: false) { session in
            try await session.run(command)
        }
        guard !result.succeeded else { return result.output }
        throw Failure(
            .refused,
            what,
            host: target.name,
            words: Failure.tail(result.errors),
            next: "run the same command again"
        )
    }
}
