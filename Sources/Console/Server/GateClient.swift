import AgentAPI
import AsyncHTTPClient
import Engines
import NIOCore
import Systems

/// Asks the local agent for its decisions about logins to routes. A result of nil means that the agent gave none.
struct GateClient: Sendable {
    let agent: Wire
    /// How long a request waits for an agent that is restarting.
    var patience = Duration.seconds(15)

    /// Asks about one request. Nothing is cached, so that a revocation applies to the next request.
    func check(route: String, name: String, pass: String) async -> GateVerdict? {
        await retrying {
            // Unlike `send`, `open` starts no further tasks, which matters on the path of every request.
            let query = [("route", route), ("name", name), ("pass", pass)]
            let response = try await agent.open(ConsoleAPI.gateCheck.path, query: query)
            let body = try await response.body.collect(upTo: 1 << 16)
            return Array(body.readableBytesView)
        }
    }

    func decide(_ request: GateRequest) async -> GateVerdict? {
        await retrying { try await agent.send(.post, ConsoleAPI.gate.path, body: AgentBody.encode(request)).body }
    }

    private func retrying(_ fetch: () async throws -> [UInt8]) async -> GateVerdict? {
        let end = ContinuousClock.now + patience
        while true {
            do {
                let verdict: GateVerdict = try AgentBody.decode(try await fetch())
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
