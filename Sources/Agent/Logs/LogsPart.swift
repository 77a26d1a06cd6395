import AgentAPI
import Engines
import HTTPTypes
import Hummingbird
import NIOCore
import Planning
import Platform
import Systems

/// The part of the agent that reads, follows and searches containers' logs on all hosts.
struct LogsPart: AgentPart {
    let system = SystemName("logs")
    private let docker: Docker.Client
    private let logs: EstateLogs

    init(_ context: AgentContext) {
        docker = context.docker
        logs = EstateLogs(own: HostLogs(host: context.settings.host, docker: context.docker), peers: context.peers)
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        addConsoleRoutes(to: router)
        addStream(LogsAPI.streamOfStacks, to: router)
        router.serve(LogsAPI.lastLines) { call in
            let count: Int = call.query("tail").flatMap { Int($0) } ?? 10
            return try await lastLines(max(1, min(count, 1000)), ofTask: try call.parameter("id"))
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) { addStream(LogsAPI.stream, to: router) }

    private func addStream(_ route: AgentRoute<NoContent, LogRecords>, to router: Router<BasicRequestContext>) {
        router.serveRaw(route) { call in
            guard let query = LogsAPI.read({ call.query($0) }) else {
                throw AgentResponses.Refusal(.badRequest, "the request for logs is not valid; see `trivet logs --help`")
            }
            let merger = logs.merger(for: query, isLocal: call.query("local") == "true")
            let body = call.request.body
            return Response(
                status: .ok,
                // Watching for the client's departure makes the server close the connection after the response. A peer
                // would otherwise send its next request there, and report this host as unreachable.
                headers: [.contentType: LogRecords.contentType, .connection: "close"],
                body: ResponseBody { writer in
                    try await send(merger, of: body, to: &writer)
                    try await writer.finish(nil)
                }
            )
        }
    }

    private func lastLines(_ count: Int, ofTask id: String) async throws -> [String] {
        guard let node = try await docker.tasks(filters: ["id": [id]]).first?.node else { return [] }
        guard let host = try await docker.nodes().first(where: { $0.id == node })?.name else { return [] }
        return try await logs.lastLines(count, ofTask: id, on: host)
    }

    /// Streams the messages, and stops when the client disconnects.
    @concurrent private func send(
        _ merger: LogMerger,
        of body: RequestBody,
        to writer: inout any ResponseBodyWriter
    ) async throws {
        try await body.consumeWithCancellationOnInboundClose { _ in
            try await merger.forEachBatch { batch in
                let records: [UInt8] = try LogRecords.encode(batch)
                try await writer.write(ByteBuffer(bytes: records))
            }
        }
    }
}
