import NIOCore

/// The delegate of a ``BackendConnection``: a client session, the connection pool or a sync probe.
protocol BackendOwner: AnyObject {
    func backendIsReady(_ backend: BackendConnection)
    func backendFailed(_ backend: BackendConnection, _ error: ErrorPacket)
    /// Decides whether a control packet, such as OK or ERR, is forwarded to the client, replaced or hidden.
    func backend(_ backend: BackendConnection, got meaning: ReplyTracker.Meaning, _ packet: ByteBuffer, isFirst: Bool)
        -> BackendConnection.Verdict
    func backend(_ backend: BackendConnection, passed bytes: ByteBuffer)
    /// Handles the status of an EOF packet. Returns false if the owner needs to inspect the whole packet.
    func backend(_ backend: BackendConnection, ended status: StatusFlags) -> Bool
    func backendFlushes(_ backend: BackendConnection)
    func backendResponded(
        _ backend: BackendConnection,
        _ purpose: PendingResponse.Purpose,
        _ outcome: PendingResponse.Outcome?
    )
    /// Reports that an established connection has closed. Its outstanding responses will not arrive.
    func backendIsLost(_ backend: BackendConnection, _ reason: String)
    func backendCanTakeMore(_ backend: BackendConnection)
    /// Whether the owner can accept more response bytes. While false, the connection stops reading from the server.
    var acceptsBytes: Bool { get }
}

extension BackendOwner {
    func backend(_ backend: BackendConnection, ended status: StatusFlags) -> Bool { false }
}
