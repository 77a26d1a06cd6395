package import EngineTypes
import Escaping
import FoundationEssentials
import Planning

/// A read-only client for the Docker API of a remote host.
package struct RemoteDocker: Docker.SwarmSource {
    let hosts: any HostAccess
    let host: String
    let timeout: Double

    package var roster: Docker.Roster { hosts.roster }

    package func get<Value: Decodable & Sendable>(_ path: String, query: [(String, String)]) async throws -> Value {
        let request = AgentRequest("GET", path + Escape.query(query), to: .docker)
        let response = try await hosts.agent(request, on: host, within: timeout)
        do {
            return try JSONDecoder().decode(Value.self, from: Data(response.utf8))
        } catch {
            throw Docker.Failure(code: .undecodable, operation: "GET \(path)", message: "GET \(path): \(error)")
        }
    }
}

extension HostAccess {
    package func docker(on host: String, within seconds: Double = 30) -> RemoteDocker {
        RemoteDocker(hosts: self, host: host, timeout: seconds)
    }
}
