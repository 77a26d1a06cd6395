/// A running job's connection to its caller.
package struct HostJobContext<Event: Sendable>: Sendable {
    /// Returns the next bytes of the data stream, or nil after the last. Throws ``HostJobInput/CutOff`` if the caller
    /// has left before that, so a part of the data never passes for all of it.
    package var read: @Sendable () async throws -> [UInt8]?
    /// Whether the caller has closed the job's input, because it was interrupted or has lost its connection.
    package var isAbandoned: @Sendable () -> Bool
    /// The host's agent. Only tests leave it out.
    package var agent: (any AgentGateway)?
    private let deliver: @Sendable (Event) -> Bool

    /// - Parameter deliver: sends an event, and returns whether the caller's connection has accepted it.
    package init(
        read: @escaping @Sendable () async throws -> [UInt8]? = { nil },
        isAbandoned: @escaping @Sendable () -> Bool = { false },
        agent: (any AgentGateway)? = nil,
        deliver: @escaping @Sendable (Event) -> Bool = { _ in true }
    ) {
        self.read = read
        self.isAbandoned = isAbandoned
        self.agent = agent
        self.deliver = deliver
    }

    /// Sends an event, and returns whether the caller's connection has accepted it.
    @discardableResult
    package func report(_ event: Event) -> Bool { deliver(event) }

    /// Runs `body`, and cancels it when the caller leaves. All other work of a job outlives its caller.
    package func whileAttended<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws
        -> Value
    {
        try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await body() }
            group.addTask {
                while !isAbandoned() { try await Task.sleep(for: .milliseconds(200)) }
                throw HostJobInput.CutOff()
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw HostJobInput.CutOff() }
            return value
        }
    }
}
