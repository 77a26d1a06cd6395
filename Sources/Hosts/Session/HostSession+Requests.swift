import Estate
package import Planning
import Timeouts

/// The requests that a session can send to its host, each with its own timeout.
extension HostSession {
    package func observe(_ resources: [Resource]) async throws -> [Observation] {
        guard case .observed(let all) = try await ask(.observe(resources), within: 60) else {
            throw unexpectedResponse("observe")
        }
        return all
    }

    package func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        report: @escaping Reporter
    ) async throws {
        if case .firewall(let firewall) = resource {
            return try await apply(firewall, change, system: system, report: report)
        }
        if case .sshLogins = resource { try await requireLoginByKey() }
        if resource.isLimitedByProgress {
            _ = try await receive(.apply(resource, change, system), report: report, chunk: { _ in })
            return
        }
        var seconds = 3600.0
        if case .stack(let stack) = resource {
            seconds += 2 * min(Double(stack.timeout), 1e6) * Double(stack.services.count(where: \.isJob))
        }
        _ = try await ask(.apply(resource, change, system), within: seconds, report: report)
    }

    package func run(_ command: Command) async throws -> CommandResult {
        // Set no local timeout for a command that may run as long as it makes progress, because only the host can
        // measure that. SSH's keep-alive still detects a lost host.
        let reply =
            if command.extendsOnProgress == true {
                try await receive(.run(command), report: { _ in }, chunk: { _ in })
            } else {
                try await ask(.run(command), within: command.timeout + 10)
            }
        guard case .ran(let result) = reply else { throw unexpectedResponse("run") }
        return result
    }

    /// Takes the host's apply lock, and holds it until this session ends.
    ///
    /// - Throws: ``Failure`` of kind `locked` that says who holds it and since when.
    package func lock(_ holder: LockHolder) async throws {
        var holder = holder
        holder.host = host.name
        _ = try await ask(.lock(holder), within: 20)
    }

    /// Sends a request to the host's agent and returns the whole response body.
    package func agent(_ request: AgentRequest, within seconds: Double = 20) async throws -> String {
        var request = request
        request.timeout = seconds
        let text = ResponseBuffer()
        _ = try await ask(.agent(request), within: seconds, chunk: { await text.add($0) })
        return await text.text
    }

    /// Sends a request to the host's agent and streams the response, without a timeout.
    package func stream(_ request: AgentRequest, chunk: @escaping @Sendable (String) async -> Void) async throws {
        _ = try await receive(.agent(request), report: { _ in }, chunk: chunk)
    }

    func ask(
        _ request: SessionRequest,
        within seconds: Double,
        report: @escaping Reporter = { _ in },
        chunk: @escaping @Sendable (String) async -> Void = { _ in }
    ) async throws -> SessionReply {
        let name = host.name
        return try await withDeadline(seconds: seconds) {
            try await self.receive(request, report: report, chunk: chunk)
        } onExpiry: {
            Failure(
                .timeout,
                "the host sent no response within \(Int(TimeoutFactor.stretch(seconds))) s",
                host: name,
                next: "check the host's load, then run the same command again"
            )
        }
    }

    private func receive(
        _ request: SessionRequest,
        report: Reporter,
        chunk: @Sendable (String) async -> Void
    ) async throws -> SessionReply {
        for try await reply in try replies(to: request) {
            switch reply {
            case .progress(let line): await report(line)
            case .chunk(let text): await chunk(text)
            case .failed(let failure): throw failure.on(host.name)
            case .facts, .version, .observed, .ran, .done: return reply
            }
        }
        try Task.checkCancellation()
        throw Failure(.unreachable, "the connection to the host was lost", host: host.name)
    }

    private func unexpectedResponse(_ request: String) -> Failure {
        Failure(.failed, "the host sent an unexpected response to the \(request) request", host: host.name)
    }
}

extension Resource {
    /// Whether applying this resource needs no overall timeout, because the host aborts it when progress stops.
    fileprivate var isLimitedByProgress: Bool {
        switch self {
        case .packages: true
        case .unit(let unit): unit.worksBeforeReady == true
        default: false
        }
    }
}

private actor ResponseBuffer {
    private(set) var text = ""
    func add(_ more: String) { text += more }
}
