import Escaping
package import Estate
package import Hosts
package import Planning
import Synchronization
import Systems
import Timeouts
import Workspace

extension Workflow {
    /// Runs a job in its own SSH session, and returns its reply. It has no timeout.
    ///
    /// - Parameters:
    ///   - data: returns the next bytes of the job's data stream, or nil after the last. If it throws, the job finds its
    ///     input cut off.
    ///   - stopping: whether to close the job's input. The job decides whether it stops for that.
    ///   - lost: the error if no result arrives. It gets the host and the words of `ssh`.
    /// - Throws: the job's `Fault`, or a ``Failure``.
    package func runJob<Job: HostJob>(
        _ job: Job,
        on host: Host,
        data: @escaping @Sendable () async throws -> [UInt8]? = { nil },
        stopping: @escaping @Sendable () -> Bool = { false },
        ifLost lost: Failure,
        onEvent: @escaping @Sendable (Job.Event) -> Void = { _ in }
    ) async throws -> Job.Reply {
        let local = try job.command(program: try await program(on: host))
        // The end of the input follows the data.
        let request = Mutex<[UInt8]?>(Array((local.input ?? "").utf8.dropLast(HostJobInput.end.count)))
        let isSent = Mutex(false)
        let pieces: @Sendable () async -> [UInt8]? = {
            if let first = request.withLock({ $0.take() }) { return first }
            while !stopping(), !isSent.withLock({ $0 }) {
                guard case .success(let piece) = await Result.of({ try await data() }) else { return nil }
                isSent.withLock { $0 = piece == nil }
                // An empty frame would mark the end.
                if piece?.isEmpty != true { return HostJobInput.frame(piece ?? []) }
            }
            while !stopping(), (try? await Task.sleep(for: .milliseconds(200))) != nil {}
            return nil
        }
        let output = HostJobOutput<Job>()
        _ = try await programs.feed(remote(local, on: host), pieces: pieces) { line in
            if let event = output.read(line) { onEvent(event) }
        }
        return try output.reply(from: host.name, ifLost: lost)
    }

    /// Runs a job that has no data stream, and passes its standard output to `onBytes`. Only the reply shows that those
    /// bytes were complete.
    func readJob<Job: HostJob>(
        _ job: Job,
        on host: Host,
        ifLost lost: Failure,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Job.Reply {
        let local = try job.command(program: try await program(on: host))
        let output = HostJobOutput<Job>()
        _ = try await programs.read(
            from: remote(local, on: host),
            input: Array((local.input ?? "").utf8),
            onLine: { _ = output.read($0) },
            onBytes: onBytes
        )
        return try output.reply(from: host.name, ifLost: lost)
    }

    func remote(_ job: Command, on host: Host) async -> Command {
        // `setsid` protects the job from a Ctrl-C on the host itself.
        let script = "exec env \(TimeoutFactor.variable)=\(TimeoutFactor.current) setsid --wait \(job)"
        return await workspace.connector.sharedCommand(for: host, script: script)
    }

    /// Returns the path of this version of Trivet on the host. A session uploads it if another version is installed.
    private func program(on host: Host) async throws -> String {
        try await connections.withAny([host], fallback: false) { session in
            try await session.hosts.program(on: session.name)
        }
    }
}

extension HostAccess {
    /// Returns the path of the program that serves the session with this host.
    func program(on host: String) async throws -> String {
        try await run(
            Command("sh", ["-c", "readlink /proc/$PPID/exe"]),
            on: host,
            "finding the trivet program failed",
            next: "trivet apply"
        ).output.bytes(before: "\n")
    }
}
