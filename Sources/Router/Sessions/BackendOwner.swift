import NIOCore

/// The user of a connection to a member.
protocol BackendOwner: AnyObject {
    func backendIsReady(_ backend: BackendConnection)
    func backendFailed(_ backend: BackendConnection, _ error: ErrorAnswer)
    /// What to do with a packet that means something, of an answer to the client.
    func backend(_ backend: BackendConnection, got meaning: ReplyTracker.Meaning, _ packet: ByteBuffer, isFirst: Bool)
        -> BackendConnection.Verdict
    func backend(_ backend: BackendConnection, passed bytes: ByteBuffer)
    /// A list ended; false when the packet must be looked at.
    func backend(_ backend: BackendConnection, ended status: StatusFlags) -> Bool
    func backendFlushes(_ backend: BackendConnection)
    func backendAnswered(_ backend: BackendConnection, _ purpose: Expectation.Purpose, _ outcome: Expectation.Outcome?)
    /// The connection is gone, with what was still owed.
    func backendIsLost(_ backend: BackendConnection, _ reason: String)
    func backendCanTakeMore(_ backend: BackendConnection)
    /// Whether the client takes bytes.
    var takesBytes: Bool { get }
}

extension BackendOwner {
    func backend(_ backend: BackendConnection, ended status: StatusFlags) -> Bool { false }
}
