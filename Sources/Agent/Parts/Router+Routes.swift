import Hummingbird
import Systems

/// A request as the handler of an ``AgentRoute`` sees it.
struct AgentCall<Body> {
    let request: Request
    fileprivate let context: BasicRequestContext
    fileprivate let bodyLimit: Int

    func parameter(_ name: String) throws -> String { try context.parameters.require(name) }

    func query(_ name: Substring) -> String? { request.uri.queryParameters[name].map(String.init) }

    func body() async throws -> Body where Body: Decodable {
        let bytes = try await request.body.collect(upTo: bodyLimit)
        do {
            return try AgentBody.decode(bytes.readableBytesView)
        } catch {
            throw AgentResponses.Refusal(.badRequest, "the request's body is not a valid \(Body.self)")
        }
    }
}

extension Router<BasicRequestContext> {
    /// Responds with the handler's value. An error becomes a response with its message.
    func serve<Body, Value: Encodable & Sendable>(
        _ route: AgentRoute<Body, Value>,
        _ handler: @escaping @Sendable (AgentCall<Body>) async throws -> Value
    ) where Body: SendableMetatype {
        serveRaw(route) { call in
            let value = try await handler(call)
            return try (value as? String).map { AgentResponses.text($0) } ?? AgentResponses.json(value)
        }
    }

    /// Registers a handler whose response has no body (204 No Content).
    func accept<Body: SendableMetatype>(
        _ route: AgentRoute<Body, NoContent>,
        _ handler: @escaping @Sendable (AgentCall<Body>) async throws -> Void
    ) {
        serveRaw(route) { call in
            try await handler(call)
            return Response(status: .noContent)
        }
    }

    /// Registers a handler that builds its own response, for streaming or custom headers.
    func serveRaw<Body: SendableMetatype, Value>(
        _ route: AgentRoute<Body, Value>,
        _ handler: @escaping @Sendable (AgentCall<Body>) async throws -> Response
    ) {
        let limit = route.bodyLimit
        on(RouterPath(route.path), method: route.method == .get ? .get : .post) { request, context in
            try await AgentResponses.guarded {
                try await handler(AgentCall(request: request, context: context, bodyLimit: limit))
            }
        }
    }
}
