import NIOCore
import RouterProtocol

/// Authenticates a client of the router. This state machine takes packets and returns actions, and does no I/O.
struct ClientLogin: Sendable {
    enum Action: Sendable, Equatable {
        case send(ByteBuffer)
        case startTLS
        /// The client is authenticated. `sequence` is the sequence number for the final response, which is not sent
        /// yet.
        case accept(LoginRequest, sequence: UInt8)
        case refuse(ByteBuffer)
    }

    /// The client's address and the security of its connection.
    struct Transport: Sendable, Equatable {
        var offersTLS: Bool
        var demandsTLS: Bool
        /// Whether the connection is safe from eavesdropping, because it uses TLS or a Unix socket.
        var isPrivate: Bool
        var client: String
    }

    private enum State { case request, answer(LoginRequest, Method), over }

    let greeting: Greeting
    private var transport: Transport
    /// The passwords that a user may log in with. An unknown user has none.
    var passwords: @Sendable (String) -> [String]
    private var state = State.request
    private var fingerprint: [UInt8]?
    /// The text for the login's OK packet, with which a MariaDB client verifies the router's TLS certificate.
    private(set) var certificateProof = ""

    init(greeting: Greeting, transport: Transport, passwords: @escaping @Sendable (String) -> [String]) {
        self.greeting = greeting
        self.transport = transport
        self.passwords = passwords
    }

    /// Records that the connection has switched to TLS.
    ///
    /// - Parameter fingerprint: the SHA-256 hash of the certificate that the router presents.
    mutating func secured(fingerprint: [UInt8]) {
        self.fingerprint = fingerprint
        transport.offersTLS = false
        transport.isPrivate = true
    }

    mutating func received(_ payload: ByteBuffer, sequence: UInt8) -> Action {
        let next = sequence &+ 1
        switch state {
        case .request:
            guard let request = LoginRequest(payload: payload) else {
                return refuse(ErrorPacket(1043, "08S01", "Bad handshake"), next)
            }
            return begin(request, next)
        case .answer(let request, let method):
            return verify(request, method, Array(payload.readableBytesView), next)
        case .over: return refuse(ErrorPacket(1047, "08S01", "Unknown command"), next)
        }
    }

    /// Starts to authenticate the client as another user, for `COM_CHANGE_USER`.
    mutating func change(_ request: LoginRequest) -> Action {
        begin(request, 1)
    }

    private mutating func begin(_ request: LoginRequest, _ next: UInt8) -> Action {
        guard request.user != nil else {
            guard transport.offersTLS else { return refuse(ErrorPacket(1043, "08S01", "Bad handshake"), next) }
            return .startTLS
        }
        if transport.demandsTLS, !transport.isPrivate {
            return refuse(ErrorPacket(3159, "HY000", "Connections without TLS are not allowed here"), next)
        }
        let method = request.plugin.flatMap(Method.init) ?? (request.plugin == nil ? .native : nil)
        guard let method, method != .clear || transport.isPrivate else { return ask(request, next) }
        // Ask the client to authenticate again if its password hash has the wrong length for `caching_sha2_password`,
        // because the hash was then computed for another method.
        if method == .sha2, ![0, 32].contains(request.answer.count) { return ask(request, next) }
        return verify(request, method, request.answer, next)
    }

    private mutating func ask(_ request: LoginRequest, _ next: UInt8) -> Action {
        guard request.capabilities.contains(.pluginAuthentication) else { return deny(request, next) }
        state = .answer(request, .native)
        var buffer = ByteBuffer()
        buffer.writePacket(next) {
            $0.writeInteger(UInt8(0xFE))
            $0.writeTerminated(Method.native.rawValue)
            // Send the same random challenge (scramble) as in the initial handshake, as MariaDB does, because clients
            // ignore a new challenge during `COM_CHANGE_USER`.
            $0.writeBytes(greeting.scramble)
            $0.writeInteger(UInt8(0))
        }
        return .send(buffer)
    }

    private mutating func verify(_ request: LoginRequest, _ method: Method, _ answer: [UInt8], _ next: UInt8) -> Action
    {
        // An unknown user is treated like a known user with a wrong password.
        let known = request.user.map(passwords) ?? []
        let proof = method == .sha2 && answer == [0] ? [] : answer
        let proven = (known.isEmpty ? ["no password at all"] : known).filter {
            method.isProven(proof, password: $0, scramble: greeting.scramble)
        }
        guard !known.isEmpty, let password = proven.first else { return deny(request, next) }
        certificateProof = method.certificateProof(
            password: password,
            scramble: greeting.scramble,
            fingerprint: fingerprint
        )
        state = .over
        return .accept(request, sequence: method == .sha2 && !password.isEmpty ? next &+ 1 : next)
    }

    /// Returns the "fast authentication succeeded" packet that a `caching_sha2_password` client expects before the OK.
    static func fastAuthSuccess(_ request: LoginRequest, sequence: UInt8) -> ByteBuffer? {
        guard request.plugin == Method.sha2.rawValue, sequence > 2 else { return nil }
        var buffer = ByteBuffer()
        buffer.writePacket(sequence &- 1) { $0.writeBytes([1, 3]) }
        return buffer
    }

    private mutating func deny(_ request: LoginRequest, _ next: UInt8) -> Action {
        let word = request.answer.isEmpty ? "NO" : "YES"
        let name = "'\(request.user ?? "")'@'\(transport.client)'"
        return refuse(ErrorPacket(1045, "28000", "Access denied for user \(name) (using password: \(word))"), next)
    }

    private mutating func refuse(_ error: ErrorPacket, _ next: UInt8) -> Action {
        state = .over
        var buffer = ByteBuffer()
        error.write(to: &buffer, sequence: next)
        return .refuse(buffer)
    }
}

extension LoginRequest {
    /// Parses a `COM_CHANGE_USER` payload without its command byte, using the capabilities negotiated at login.
    init?(change payload: ByteBuffer, capabilities: Capabilities, collation: UInt8) {
        var fields = Fields(payload)
        guard let user = fields.terminated(), let length: UInt8 = fields.integer(),
            let answer = fields.bytes(Int(length)), let database = fields.terminated()
        else { return nil }
        self.init(capabilities: capabilities, collation: collation, user: user)
        self.answer = answer
        self.database = database.isEmpty ? nil : database
        if let wanted: UInt16 = fields.integer() { self.collation = UInt8(truncatingIfNeeded: wanted) }
        if capabilities.contains(.pluginAuthentication), fields.count > 0 {
            plugin = fields.terminated() ?? fields.remainingText()
        }
        if capabilities.contains(.connectAttributes), let block = fields.block() {
            attributes = Array(block.readableBytesView)
        }
    }
}
