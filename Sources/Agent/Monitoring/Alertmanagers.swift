import AsyncHTTPClient
import Engines
import Hosts
import Systems

/// The Alertmanagers: any that answers will do.
struct Alertmanagers: Sendable {
    let clients: [Alertmanager.Client]

    init(http: HTTPClient, addresses: [String]) {
        clients = addresses.map {
            Alertmanager.Client(http: http, address: $0, port: MonitoringSystem.alertmanagerPort)
        }
    }

    /// All of them, as Prometheus does: only one sends a message at once, and the others wait for it.
    func tell(_ alerts: [Alertmanager.Alert]) async throws {
        let problems = await withTaskGroup(of: (any Error)?.self) { group in
            for client in clients {
                group.addTask {
                    do { try await client.post(alerts) } catch { return error }; return nil
                }
            }
            return await group.reduce(into: [any Error]()) { if let problem = $1 { $0.append(problem) } }
        }
        guard problems.count == clients.count else { return }
        throw problems.first ?? Unwatched()
    }

    /// What all of them know. One on a host that is gone keeps nobody waiting.
    func first<Value: Sendable>(_ question: @escaping @Sendable (Alertmanager.Client) async throws -> Value)
        async throws -> Value
    {
        let first = await firstAnswer(of: clients, question)
        guard let answer = first.answer else { throw first.problems.first ?? Unwatched() }
        return answer
    }

    /// An order, which only one of them is to carry out.
    @discardableResult
    func any<Value>(_ body: (Alertmanager.Client) async throws -> Value) async throws -> Value {
        var last: any Error = Unwatched()
        for client in clients {
            do { return try await body(client) } catch { last = error }
        }
        throw last
    }

    private struct Unwatched: Error, CustomStringConvertible {
        let description = "this estate has no monitoring: remove `monitoring: off` from the estate file"
    }
}
