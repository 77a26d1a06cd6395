import Dispatch
import Estate
import FoundationEssentials
import Glibc
import Planning
import Synchronization

/// The host's side of a session (`trivet host-session`). It reads requests from standard input and handles them
/// concurrently.
package struct SessionServer: Sendable {
    private let agent: any AgentGateway
    private let input: Int32
    private let output: FrameWriter

    package init(agent: any AgentGateway, input: Int32 = 0, output: Int32 = 1) {
        self.agent = agent
        self.input = input
        self.output = FrameWriter(output)
    }

    /// Handles requests until the input ends. If the connection is lost, changes in progress still run to completion.
    package func run() async throws {
        // Ignore SIGPIPE and SIGHUP, so that a lost SSH connection does not kill this process during a change.
        _ = signal(SIGPIPE, SIG_IGN)
        _ = signal(SIGHUP, SIG_IGN)
        let lock = ApplyLock()
        try await withThrowingDiscardingTaskGroup { group in
            for try await request in requests() {
                group.addTask { await serve(request, lock: lock) }
            }
        }
    }

    private func serve(_ request: Numbered<SessionRequest>, lock: ApplyLock) async {
        let reply: SessionReply
        do {
            reply = try await answer(request, lock: lock)
        } catch {
            reply = .failed(Failure.of(error, while: "the request"))
        }
        // Ignore the write error of a lost connection, so that other requests can finish.
        try? output.write(Numbered(request.number, reply))
    }

    private func answer(_ request: Numbered<SessionRequest>, lock: ApplyLock) async throws -> SessionReply {
        let say: @Sendable (SessionReply) throws -> Void = { [output] in
            try output.write(Numbered(request.number, $0))
        }
        switch request.message {
        case .hello: return .facts(try await FactFinder.facts())
        case .briefHello: return .version(TrivetVersion.current.number)
        case .observe(let resources): return .observed(await observe(resources))
        case .apply(let resource, let change, let system):
            try await apply(resource, change, system) { try? say(.progress($0)) }
            return .done
        case .settleFirewall(let firewall, let isKept):
            try await firewall.settle(keeping: isKept)
            return .done
        case .run(let command): return .ran(try await Shell.run(command))
        case .lock(let holder):
            try HostFormat.refuse(above: Program.currentFormat)
            try await lock.take(holder)
            return .done
        case .agent(let request):
            try await agent.send(request) { chunk in try say(.chunk(chunk)) }
            return .done
        }
    }

    /// Observes resources concurrently, because most of them wait for a subprocess. Resources that need the batched
    /// unit and package query go last.
    private func observe(_ resources: [Resource]) async -> [Observation] {
        let (later, first) = resources.indices.reduce(into: ([Int](), [Int]())) { halves, index in
            if resources[index].onHost is any BatchObservedResource {
                halves.0.append(index)
            } else {
                halves.1.append(index)
            }
        }
        async let overview = Result.of { try await BatchedHostState.of(resources) }
        // Create the HTTP client only on a host that is asked about stacks.
        let hasStacks = resources.contains { $0.id.kind == Stack.kind }
        let queries: StackQueries? = hasStacks ? StackQueries() : nil
        var seen = await Self.observe(first) { try await Self.json(resources[$0], using: queries) }
        let known = await overview
        let rest = await Self.observe(later) { try await Self.json(resources[$0].onHost, in: try known.get()) }
        seen.merge(rest) { first, _ in first }
        return resources.indices.map { index in
            switch seen[index] {
            case .success(let json): Observation(json: json)
            case .failure(let error):
                Observation(json: nil, failure: Failure.of(error, while: "reading \(resources[index].id)"))
            case nil: Observation(json: nil)
            }
        }
    }

    private static func observe(
        _ indices: [Int],
        _ look: @escaping @Sendable (Int) async throws -> String
    ) async -> [Int: Result<String, any Error>] {
        await withTaskGroup(of: (Int, Result<String, any Error>).self) { group in
            var all: [Int: Result<String, any Error>] = [:]
            for (count, index) in indices.enumerated() {
                if count >= 8, let (done, result) = await group.next() { all[done] = result }
                group.addTask { (index, await Result.of { try await look(index) }) }
            }
            for await (index, result) in group { all[index] = result }
            return all
        }
    }

    private static func json(_ resource: Resource, using queries: StackQueries?) async throws -> String {
        guard case .stack(let stack) = resource, let queries else { return try await json(resource.onHost) }
        return String(decoding: try JSONEncoder().encode(try await stack.observe(using: queries)), as: UTF8.self)
    }

    private static func json<Value: HostResource>(_ resource: Value) async throws -> String {
        String(decoding: try JSONEncoder().encode(try await resource.observe()), as: UTF8.self)
    }

    private static func json(_ resource: any HostResource, in overview: BatchedHostState) async throws -> String {
        guard let overviewed = resource as? any BatchObservedResource else { return try await json(resource) }
        return try await text(overviewed, overview)
    }

    private static func text<Value: BatchObservedResource>(_ resource: Value, _ overview: BatchedHostState) async throws
        -> String
    {
        String(decoding: try JSONEncoder().encode(try await resource.observe(in: overview)), as: UTF8.self)
    }

    private func apply(
        _ resource: Resource,
        _ change: Change,
        _ system: SystemName,
        report: @escaping Reporter
    ) async throws {
        let record = Facts.Record(system: system, resource: resource.id)
        // Add the resource to the host's list of Trivet-created resources before creating it, so that Trivet can remove
        // it later even if this run is interrupted.
        if resource.value.isRetirable { try Manifest.add(record) }
        try await resource.onHost.apply(change, report: report)
        if case .retired(let retired) = resource { try Manifest.remove(retired.target) }
    }

    /// The stream of incoming requests. A separate thread reads them, because reading blocks.
    private func requests() -> AsyncThrowingStream<Numbered<SessionRequest>, any Error> {
        let (stream, continuation) = AsyncThrowingStream<Numbered<SessionRequest>, any Error>.makeStream()
        DispatchQueue(label: "trivet.session").async {
            do {
                while let request = try read() { continuation.yield(request) }
                continuation.finish()
            } catch {
                continuation.finish(throwing: error)
            }
        }
        return stream
    }

    private func read() throws -> Numbered<SessionRequest>? {
        guard let head = bytes(4) else { return nil }
        guard let body = bytes(try Frame.length(head)) else { return nil }
        return try Frame.decode(body)
    }

    /// Reads exactly `count` bytes, or returns nil at the end of the input.
    private func bytes(_ count: Int) -> [UInt8]? {
        var all = [UInt8](repeating: 0, count: count)
        var filled = 0
        while filled < count {
            let got = unsafe all.withUnsafeMutableBytes { buffer in
                unsafe Glibc.read(input, buffer.baseAddress?.advanced(by: filled), count - filled)
            }
            if got < 0, errno == EINTR { continue }
            guard got > 0 else { return nil }
            filled += got
        }
        return all
    }
}

/// Writes frames under a lock, so that concurrent responses do not interleave.
private final class FrameWriter: Sendable {
    private let descriptor: Int32
    private let turn = Mutex(())

    init(_ descriptor: Int32) { self.descriptor = descriptor }

    func write(_ reply: Numbered<SessionReply>) throws {
        let frame = try Frame.encodeReply(reply)
        try turn.withLock { _ in
            var sent = 0
            while sent < frame.count {
                let count = unsafe frame.withUnsafeBytes { bytes in
                    unsafe Glibc.write(descriptor, bytes.baseAddress?.advanced(by: sent), frame.count - sent)
                }
                if count < 0, errno == EINTR { continue }
                guard count > 0 else { throw HostFile.systemFailure("sending the response") }
                sent += count
            }
        }
    }
}
