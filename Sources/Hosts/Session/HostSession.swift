package import Estate
package import Planning
import Subprocess
import Synchronization
import SystemPackage

/// The operator's side of the single SSH connection to a host.
///
/// Requests run concurrently. Once the connection ends, all pending and later requests throw the reason.
package final class HostSession: Sendable {
    private typealias Replies = AsyncThrowingStream<SessionReply, any Error>.Continuation
    private struct PendingRequests {
        var last = 0
        /// The response streams of pending requests, by request number.
        var open: [Int: Replies] = [:]
        var isClosed = false
    }
    private enum State {
        case opening(waiting: CheckedContinuation<Failure?, Never>?)
        case open(Facts?)
        case ended(Failure)
    }

    package let host: Host
    let connector: Connector
    private let programs: HostPrograms
    private let needsFacts: Bool
    private let state = Mutex(State.opening(waiting: nil))
    private let pending = Mutex(PendingRequests())
    private let queue: AsyncStream<[UInt8]>
    private let enqueue: AsyncStream<[UInt8]>.Continuation

    package init(host: Host, connector: Connector, programs: HostPrograms = .installed, needsFacts: Bool = true) {
        self.needsFacts = needsFacts
        self.host = host
        self.programs = programs
        self.connector = connector
        (queue, enqueue) = AsyncStream.makeStream()
    }

    /// Waits for the connection to open. Returns nil on success, and the failure otherwise.
    package func opened() async -> Failure? {
        await withCheckedContinuation { continuation in
            let known: Failure?? = state.withLock { state in
                switch state {
                case .opening:
                    state = .opening(waiting: continuation)
                    return nil
                case .open: return .some(nil)
                case .ended(let failure): return failure
                }
            }
            if let known { continuation.resume(returning: known) }
        }
    }

    package func close() {
        pending.withLock { $0.isClosed = true }
        enqueue.finish()
    }

    /// Sends a request and returns the stream of its replies.
    package func replies(to request: SessionRequest) throws -> AsyncThrowingStream<SessionReply, any Error> {
        let (stream, continuation) = AsyncThrowingStream<SessionReply, any Error>.makeStream(
            bufferingPolicy: .bufferingOldest(64)
        )
        let number = pending.withLock { pending in
            pending.last += 1
            pending.open[pending.last] = continuation
            return pending.last
        }
        do {
            try send(Numbered(number, request))
        } catch {
            pending.withLock { $0.open[number] = nil }
            throw error
        }
        return stream
    }

    private func send(_ request: Numbered<SessionRequest>) throws {
        let frame = try Frame.encode(request)
        let ended: Failure? = state.withLock { state in
            if case .ended(let failure) = state { failure } else { nil }
        }
        if let ended { throw ended }
        if case .terminated = enqueue.yield(frame) {
            throw Failure(.failed, "the SSH session is closed", host: host.name)
        }
    }

    /// Waits while the reader is behind, so that a long response slows the host down instead of filling memory.
    private func deliver(_ reply: Numbered<SessionReply>) async throws {
        let replies = pending.withLock { pending in
            defer { if reply.message.isLast { pending.open[reply.number] = nil } }
            return pending.open[reply.number]
        }
        while let replies, case .dropped = replies.yield(reply.message) {
            do { try await Task.sleep(for: .milliseconds(5)) } catch {
                replies.finish(throwing: error)
                throw error
            }
        }
        if reply.message.isLast { replies?.finish() }
    }

    private func abandon(_ failure: Failure) {
        let open = pending.withLock { pending in
            defer { pending.open = [:] }
            return pending.open
        }
        for replies in open.values { replies.finish(throwing: failure) }
    }

    /// Connects, and runs until ``close()`` is called or the connection ends. Errors are stored in the session's state.
    package func serve() async {
        do {
            try await connect()
            end(Failure(.failed, "the SSH session is closed", host: host.name))
        } catch {
            end(Failure.of(error, while: "the session").on(host.name))
        }
    }

    private func end(_ failure: Failure) {
        let waiting: CheckedContinuation<Failure?, Never>? = state.withLock { state in
            defer { state = .ended(failure) }
            if case .opening(let waiting) = state { return waiting }
            return nil
        }
        enqueue.finish()
        abandon(failure)
        waiting?.resume(returning: failure)
    }

    /// The facts that the host reported on connecting, or nil if the session is not open or needs none.
    package var facts: Facts? {
        state.withLock { state in if case .open(let facts) = state { facts } else { nil } }
    }

    private var isOpen: Bool { state.withLock { if case .open = $0 { true } else { false } } }

    private func markOpen(_ facts: Facts?) {
        let waiting: CheckedContinuation<Failure?, Never>? = state.withLock { state in
            defer { state = .open(facts) }
            if case .opening(let waiting) = state { return waiting }
            return nil
        }
        waiting?.resume(returning: nil)
    }

    private func connect() async throws {
        var digests: [Processor: String] = [:]
        for processor in programs.processors { digests[processor] = try programs.digest(for: processor) }
        let command = await connector.sharedCommand(for: host, script: Bootstrap.script(digests: digests))
        var options = PlatformOptions()
        // Give ssh its own process group, so that Ctrl-C reaches only Trivet.
        options.processGroupID = 0
        let sshOutput = OutputTail()
        let result = try await Subprocess.run(
            await Shell.executable(of: command),
            arguments: Arguments(command.arguments),
            platformOptions: options,
            input: .inputWriter,
            output: .sequence,
            error: .sequence
        ) { process in
            try await withThrowingTaskGroup(of: Failure?.self) { group in
                group.addTask {
                    for try await line in process.standardError.strings() {
                        sshOutput.add(line)
                    }
                    return nil
                }
                group.addTask { [digests] in
                    try await self.exchangeFrames(
                        digests,
                        process.standardInputWriter,
                        ByteReader(process.standardOutput),
                        sshOutput
                    )
                }
                var failure: Failure?
                while let finished = try await group.next() { failure = failure ?? finished }
                return failure
            }
        }
        if let failure = result.closureResult { throw failure }
        // The client of a shared connection ends without a message when that connection breaks.
        if result.terminationStatus == .exited(255), isOpen, sshOutput.text.isEmpty { throw lost }
        // Status 0 without a handshake is an error too. Some servers only print a message and exit.
        if case .exited(let status) = result.terminationStatus, status != 0 || !isOpen {
            var words = sshOutput.text
            if status == 255, !Task.isCancelled {
                words = await SSHFailure.completing(words, host: host, connector: connector)
            }
            throw SSHFailure.explain(words, status: status, host: host, connector: connector)
        }
        guard pending.withLock({ $0.isClosed }) else { throw lost }
    }

    /// Performs the handshake, then exchanges frames until the connection ends.
    ///
    /// - Returns: the failure, or nil if the session ended normally or the exit status of `ssh` gives the reason.
    private func exchangeFrames(
        _ digests: [Processor: String],
        _ writer: StandardInputWriter,
        _ source: ByteReader,
        _ sshOutput: OutputTail
    )
        async throws -> Failure?
    {
        var reader = source
        if let failure = try await performHandshake(digests, writer, &reader, sshOutput) {
            // The host's side waits for input, and would keep the connection open.
            try? await writer.finish()
            return failure
        }
        guard isOpen else { return nil }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                // Ignore write errors. The reading side notices a broken connection and ends the session.
                for await frame in self.queue { _ = try? await writer.write(frame) }
                try? await writer.finish()
            }
            defer { group.cancelAll() }
            while let reply = try await next(&reader) { try await deliver(reply) }
            guard pending.withLock({ !$0.open.isEmpty }) else { return nil }
            abandon(lost)
            return lost
        }
    }

    private var lost: Failure {
        Failure(
            .unreachable,
            "the connection to the host was lost",
            host: host.name,
            next: "check that the host is running, then run the same command again to continue where it stopped"
        )
    }

    private func performHandshake(
        _ digests: [Processor: String],
        _ writer: StandardInputWriter,
        _ reader: inout ByteReader,
        _ sshOutput: OutputTail
    )
        async throws
        -> Failure?
    {
        while let line = try await reader.line() {
            let words = line.split(separator: " ").map(String.init)
            if words.first == Bootstrap.noSudo { return SSHFailure.noSudo(words.last ?? "the user", host: host) }
            guard words.count == 3, words[0] == Bootstrap.have else {
                sshOutput.add(line)
                continue
            }
            let processor: Processor
            do { processor = try programs.processor(ofMachine: words[2]) } catch { return error.on(host.name) }
            if words[1] == digests[processor] {
                _ = try await writer.write("keep 0\n")
            } else {
                do { try OwnBinary.requireStaticBuild() } catch { return error }
                let binary = try programs.content(for: processor)
                _ = try await writer.write("send \(binary.count)\n")
                _ = try await writer.write(binary)
            }
            let hello = try Frame.encode(Numbered<SessionRequest>(0, needsFacts ? .hello : .briefHello))
            _ = try await writer.write(hello)
            return try await awaitHello(&reader)
        }
        return nil
    }

    /// Waits for the host's first frame, which proves that the Trivet binary runs there.
    private func awaitHello(_ reader: inout ByteReader) async throws -> Failure? {
        guard let head = try await reader.take(4) else { return cannotRun("") }
        // A frame begins with a zero byte. Anything else is an error message from the shell.
        guard head[0] == 0 else {
            let rest = String(decoding: head, as: UTF8.self) + (try await reader.line() ?? "")
            return cannotRun(rest)
        }
        guard let body = try await reader.take(try Frame.length(head)) else { return cannotRun("") }
        let reply: Numbered<SessionReply> = try Frame.decode(body)
        switch reply.message {
        case .failed(let failure): return failure.on(host.name)
        case .facts(let facts) where facts.trivetVersion == TrivetVersion.current.number: markOpen(facts)
        case .facts(let facts): return other(version: facts.trivetVersion)
        case .version(TrivetVersion.current.number): markOpen(nil)
        case .version(let version): return other(version: version)
        default: return cannotRun("the host has a different version of Trivet")
        }
        return nil
    }

    /// The failure for an installation whose programs for the two processors come from different builds.
    private func other(version: String) -> Failure {
        Failure(
            .refused,
            "the program for this host is version \(version), and the one that runs here is \(TrivetVersion.current.number)",
            host: host.name,
            next: "reinstall Trivet's package, or remove the outdated file from \(programs.libraryDirectory)"
        )
    }

    private func cannotRun(_ words: String) -> Failure {
        Failure(
            .unreachable,
            "trivet could not be copied to the host, or does not run there",
            host: host.name,
            words: words,
            next: "check that /usr/local/bin has 200 MB free, and that the host runs 64-bit Debian 12 or 13"
        )
    }

    private func next(_ reader: inout ByteReader) async throws -> Numbered<SessionReply>? {
        guard let head = try await reader.take(4), let body = try await reader.take(try Frame.length(head)) else {
            return nil
        }
        return try Frame.decodeReply(body)
    }
}

/// Keeps the last output of `ssh` for error messages: its standard error, and anything printed before the handshake.
private final class OutputTail: Sendable {
    private let kept = Mutex("")
    var text: String { kept.withLock { $0 } }
    func add(_ line: String) { kept.withLock { $0 = String(($0 + line + "\n").suffix(4096)) } }
}
