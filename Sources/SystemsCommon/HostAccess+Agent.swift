import Planning

extension HostAccess {
    /// Sends a request to an agent and decodes the response. If no response arrives, it tries the next host.
    ///
    /// - Parameter chosen: the hosts to try, or nil for all reachable hosts.
    @discardableResult
    package func ask<Request: Encodable, Response: Decodable>(
        _ route: AgentRoute<Request, Response>,
        _ body: Request,
        of chosen: [String]? = nil,
        within seconds: Double = 10
    ) async throws -> Response {
        let request = AgentRequest(
            route.method.rawValue,
            route.target,
            body: try AgentBody.encode(body).map { String(decoding: $0, as: UTF8.self) }
        )
        var firstLoss: Failure?
        for host in chosen ?? reachable {
            do {
                return try AgentBody.decode(await agent(request, on: host, within: seconds).utf8)
            } catch let failure as Failure where failure.isLostResponse {
                firstLoss = firstLoss ?? failure
            } catch let error as DecodingError {
                throw Failure(
                    .failed,
                    "the agent runs a different version of Trivet",
                    host: host,
                    words: "\(error)",
                    next: "trivet apply"
                )
            }
        }
        throw firstLoss ?? Failure(.unreachable, "no host of the estate can be reached", next: "trivet status")
    }

    /// Sends a request without a body to an agent and decodes the response.
    @discardableResult
    package func ask<Response: Decodable>(
        _ route: AgentRoute<NoContent, Response>,
        of chosen: [String]? = nil,
        within seconds: Double = 10
    ) async throws -> Response {
        try await ask(route, NoContent(), of: chosen, within: seconds)
    }
}
