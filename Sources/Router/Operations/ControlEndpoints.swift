import FoundationEssentials
import NIOCore
import RouterProtocol

/// The HTTP endpoints of the router's control socket: metrics, members, sessions and the writer.
struct ControlEndpoints: Sendable {
    let workers: RouterWorkers
    let fleet: ClusterMembership

    struct ControlResponse: Sendable {
        var status = 200
        var type = "application/json"
        var body: String
    }

    struct Member: Codable, Sendable {
        var name: String
        var address: String
        var port: Int
        var condition: String
        var isWriter: Bool
        var isLocal: Bool
    }

    func answer(_ method: String, _ path: String, _ body: [UInt8]) async -> ControlResponse {
        switch (method, path) {
        case ("GET", "/metrics"): return await metrics()
        case ("GET", "/v1/members"): return Self.encode(members())
        case ("GET", "/v1/sessions"): return Self.encode(await sessions())
        case ("GET", "/v1/writer"): return Self.encode(RouterReport(fleet.view))
        case ("PUT", "/v1/writer"): return hear(body)
        case ("POST", "/v1/look"):
            fleet.checkAllMembers()
            return ControlResponse(status: 204, type: "text/plain", body: "")
        default: return ControlResponse(status: 404, type: "text/plain", body: "unknown endpoint: \(method) \(path)\n")
        }
    }

    private func metrics() async -> ControlResponse {
        var sum = Counts()
        for worker in workers.all {
            if let counts = try? await worker.eventLoop.submit({ worker.value.counts }).get() { sum.add(counts) }
        }
        let page = MetricsPage(sum, view: fleet.view, sessions: fleet.registry.count)
        return ControlResponse(type: "text/plain; version=0.0.4", body: page.text)
    }

    private func members() -> [Member] {
        let view = fleet.view
        return view.order.map { index in
            let member = view.members[index]
            return Member(
                name: member.name,
                address: member.address,
                port: member.port,
                condition: member.condition.words,
                isWriter: view.writer == index,
                isLocal: view.local == index
            )
        }
    }

    private func sessions() async -> [SessionSummary] {
        var lines: [SessionSummary] = []
        for worker in workers.all {
            let some = try? await worker.eventLoop.submit { worker.value.sessions.values.map(\.line) }.get()
            lines += some ?? []
        }
        return lines.sorted { $0.id < $1.id }
    }

    private func hear(_ body: [UInt8]) -> ControlResponse {
        guard let assignment = try? JSONDecoder().decode(WriterAssignment.self, from: Data(body)) else {
            return ControlResponse(
                status: 400,
                type: "text/plain",
                body: "the request body must be {\"writer\":NAME,\"epoch\":NUMBER}\n"
            )
        }
        guard fleet.view.index(of: assignment.writer) != nil else {
            return ControlResponse(
                status: 400,
                type: "text/plain",
                body: "there is no database member \(assignment.writer)\n"
            )
        }
        fleet.hear(assignment)
        return Self.encode(members())
    }

    static func encode(_ value: some Encodable) -> ControlResponse {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        guard let data = try? encoder.encode(value) else { return ControlResponse(status: 500, body: "{}") }
        return ControlResponse(body: String(decoding: data, as: UTF8.self) + "\n")
    }
}
