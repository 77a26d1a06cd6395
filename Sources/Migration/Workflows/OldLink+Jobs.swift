import Escaping
import Estate
import FoundationEssentials
import Hosts
import Operations
import Planning
import Synchronization
import Systems
import Timeouts
import Workspace

extension OldLink {
    func request(_ action: MoveRequest.Action) -> MoveRequest {
        var request = MoveRequest(action: action, app: app, server: serverName)
        request.isRoot = isRoot
        request.isBack = isBack
        request.plan = plan
        request.host = estate.hosts[0].name
        request.operatorName = dialogue.operatorName
        request.names = names
        request.rehearsal = RehearsalPlan(of: app, in: estate)
        request.edgePort = estate.edge.port
        for database in estate.database?.databases ?? [] { request.owners[database.name] = database.owner.name }
        request.timeout = timeout
        return request
    }

    /// Runs a job on the estate's first host, and prints its progress.
    @discardableResult
    func perform(_ action: MoveRequest.Action, _ adjust: (inout MoveRequest) -> Void = { _ in }) async throws
        -> MoveReply
    {
        var draft = request(action)
        adjust(&draft)
        let job = draft
        guard action == .cutOver else { return try await start(job) }
        // The job locks its own host, so that this lock lasts even if the operator's connection does not.
        return try await connections.withAll(Array(estate.hosts.dropFirst())) { others in
            try await others.lock(for: job.lockHolder)
            return try await start(job)
        }
    }

    private func start(_ request: MoveRequest) async throws -> MoveReply {
        let host = estate.hosts[0]
        let program = try await program(on: host)
        // `setsid` protects the job from a Ctrl-C on the host itself.
        let script =
            "exec env \(TimeoutFactor.variable)=\(TimeoutFactor.current) setsid --wait \(Quote.shell(program)) move-job"
        let line: [UInt8] = Array(try JSONEncoder().encode(request)) + [0x0a]
        let input = Mutex<[UInt8]?>(line)
        let result = Mutex<Result<MoveReply, Failure>?>(nil)
        let errors = Mutex<[String]>([])
        let command = workspace.connector.command(for: host, script: script)
        _ = try await programs.feed(command, pieces: { input.withLock { $0.take() } }) { line in
            switch try? JSONDecoder().decode(MoveEvent.self, from: Data(line.utf8)) {
            case .progress(let text)?: say(text.visibleLines)
            case .finished(let reply)?: result.withLock { $0 = .success(reply) }
            case .failed(let failure)?: result.withLock { $0 = .failure(failure.on(host.name)) }
            case nil: errors.withLock { $0 = $0.suffix(11) + [line] }
            }
        }
        if let result = result.withLock({ $0 }) { return try result.get() }
        throw Failure(
            .failed,
            "the connection to the move has ended before its result arrived",
            host: host.name,
            words: errors.withLock { $0.joined(separator: "\n") },
            next: "\(MoveContext.again) to continue"
        )
    }

    /// Returns the path of this version of Trivet on the host. A session uploads it if another version is installed.
    private func program(on host: Host) async throws -> String {
        try await connections.withAny([host], fallback: false) { session in
            try await session.hosts.run(
                Command("sh", ["-c", "readlink /proc/$PPID/exe"]),
                on: session.name,
                "finding the trivet program failed",
                next: "trivet apply"
            ).output.bytes(before: "\n")
        }
    }
}
