import Escaping
import Estate
import Hosts
import Import
import Planning
import Systems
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
        let lost = Failure(
            .failed,
            "the connection to the move has ended before its result arrived",
            next: "\(MoveContext.again) to continue"
        )
        return try await runJob(request, on: estate.hosts[0], ifLost: lost, onEvent: { say($0.visibleLines) })
    }
}
