import AgentAPI
import AsyncHTTPClient
import Engines
import NIOCore
import Systems

/// Asks the local agent for its decisions about logins to routes. A result of nil means that the agent gave none.
struct LoginClient: Sendable {
    let agent: Wire
    /// How long a request waits for an agent that is restarting.
    var timeout = Duration.seconds(15)

    /// Asks about one request. Nothing is cached, so that a revocation applies to the next request.
    func check(route: String, name: String, pass: String, operatorPass: String = "") async -> LoginVerdict? {
        await retrying {
            // Unlike `send`, `open` starts no further tasks, which matters on the path of every request.
            let query = [("route", route), ("name", name), ("pass", pass), ("operator", operatorPass)]
            let response = try await agent.open(ConsoleAPI.checkRouteLogin.path, query: query)
            let body = try await response.body.collect(upTo: 1 << 16)
            return Array(body.readableBytesView)
        }
    }

    func decide(_ request: RouteLoginRequest) async -> LoginVerdict? {
        await retrying { try await agent.send(.post, ConsoleAPI.routeLogin.path, body: AgentBody.encode(request)).body }
    }

    private func retrying(_ fetch: () async throws -> [UInt8]) async -> LoginVerdict? {
        let end = ContinuousClock.now + timeout
        while true {
            do {
                let verdict: LoginVerdict = try AgentBody.decode(try await fetch())
                return verdict
            } catch Wire.Failure.unreachable {
                guard ContinuousClock.now < end, (try? await Task.sleep(for: .milliseconds(250))) != nil else {
                    return nil
                }
            } catch {
                return nil
            }
        }
    }
}
