import Escaping
import FoundationEssentials
import Planning
import Timeouts

/// Sends requests from a member to the JSON interface of etcd or Patroni. It uses curl, so that the agent and a command
/// on the operator's machine share the code, and the certificate stays on the host.
struct MemberAPI: Sendable {
    let engine: String
    let address: String
    let port: Int
    let run: CommandRunner

    /// Returns the body of the response, whatever its status.
    ///
    /// - Parameter body: the JSON to post, or nil for a GET request.
    func send(_ path: String, body: String? = nil, within seconds: Double) async throws -> (status: Int, text: String) {
        let login = ["--cacert", EtcdSystem.authority, "--cert", EtcdSystem.certificate, "--key", EtcdSystem.key]
        let options = ["-qsS", "--noproxy", "*", "--http1.1", "--max-time", "\(TimeoutFactor.stretch(seconds))"]
        let request = (body == nil ? [] : ["--data-binary", "@-"]) + ["https://\(address):\(port)\(path)"]
        let arguments: [String] = options + login + ["--write-out", "\n%{http_code}"] + request
        let result = try await run(Command("curl", arguments, input: body, timeout: seconds + 5))
        guard result.succeeded, let status = result.lines.last.flatMap({ Int($0) }) else {
            let curlTimedOut: Bool = result.status == 28
            throw Failure(
                curlTimedOut ? .timeout : .unreachable,
                "\(engine) does not respond",
                words: Failure.tail(result.errors, lines: 1)
            )
        }
        return (status, result.lines.dropLast().joined(separator: "\n"))
    }

    /// Sends a request that must succeed.
    @discardableResult
    func check(_ path: String, body: String? = nil, within seconds: Double) async throws -> String {
        let response = try await send(path, body: body, within: seconds)
        guard response.status == 200 else {
            throw Failure(.refused, "\(engine) refused the request", words: Failure.tail(response.text, lines: 2))
        }
        return response.text
    }

    func decode<Value: Decodable>(_ type: Value.Type, from text: String) throws -> Value {
        do { return try JSONDecoder().decode(type, from: Data(text.utf8)) } catch {
            throw Failure(.failed, "the response of \(engine) cannot be read", words: "\(error)")
        }
    }
}
