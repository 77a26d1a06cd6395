import FoundationEssentials
import Glibc
package import Hosts
import Planning
import Synchronization

/// The process `trivet move-job`. It reads one ``MoveRequest`` from standard input, and writes each ``MoveEvent`` as a
/// line of JSON to standard error.
package enum MoveJobProcess {
    private static let output = Mutex<Int32>(STDERR_FILENO)

    package static func run(agent: any AgentGateway) async throws {
        // A cut-over must outlive the operator's connection. Unlike SIG_IGN, a handler is not inherited by children.
        signal(SIGHUP) { _ in }
        signal(SIGPIPE) { _ in }
        guard let request = try? JSONDecoder().decode(MoveRequest.self, from: Data((readLine() ?? "").utf8)) else {
            throw Failure(.invalid, "the job has received no complete request", next: "use `trivet move`")
        }
        var context = MoveContext(request: request)
        context.send = { agentRequest in
            let response = Mutex("")
            try await agent.send(agentRequest) { chunk in response.withLock { $0 += chunk } }
            return response.withLock { $0 }
        }
        context.say = { line in
            // A copy can take hours and can be resumed, so it ends once the operator has left.
            if !emit(.progress(line)), request.action == .copy || request.action == .fetchImages { _exit(1) }
        }
        do {
            emit(.finished(try await MoveJob(context: context).run()))
        } catch {
            emit(.failed(Failure.of(error, while: "the move")))
        }
    }

    /// Searches every watched old copy for writes, and stores the results for the agent.
    package static func watchOldCopies() async throws {
        let model = MoveContext(request: MoveRequest(action: .review, app: "", server: ""))
        for watch in OldCopyWatch.all(like: model) { _ = try await watch.check(isThorough: false) }
    }

    /// Writes an event, and returns whether the operator's connection has accepted it.
    @discardableResult
    private static func emit(_ event: MoveEvent) -> Bool {
        guard let json = try? JSONEncoder().encode(event) else { return false }
        return output.withLock { descriptor in
            var rest: [UInt8] = Array(json) + [0x0a]
            while !rest.isEmpty {
                let count = unsafe Glibc.write(descriptor, rest, rest.count)
                guard count > 0 || errno == EINTR else { return false }
                rest.removeFirst(max(0, count))
            }
            return true
        }
    }
}
