import NIOCore
import RouterProtocol

/// The router's side of a client's login: verifies who it is. Pure: packets in, actions out.
struct ClientLogin: Sendable {
    enum Action: Sendable, Equatable {
        case send(ByteBuffer)
        case startTLS
        /// The client is who it says; the sequence is that of the answer still owed.
        case accept(LoginRequest, sequence: UInt8)
        case refuse(ByteBuffer)
    }

    /// How the bytes come.
    struct Transport: Sendable, Equatable {
        var offersTLS: Bool
        var demandsTLS: Bool
        /// Nobody else reads along: TLS, or a socket of this host.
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
    /// The message of the answer that accepts the client.
    private(set) var certificateProof = ""

    init(greeting: Greeting, transport: Transport, passwords: @escaping @Sendable (String) -> [String]) {
        self.greeting = greeting
        self.transport = transport
        self.passwords = passwords
    }

    /// Bytes come through TLS from now on.
    ///
    /// - Parameter fingerprint: of the certificate that the client is shown.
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
                return refuse(ErrorAnswer(1043, "08S01", "Bad handshake"), next)
            }
            return begin(request, next)
        case .answer(let request, let method):
            return verify(request, method, Array(payload.readableBytesView), next)
        case .over: return refuse(ErrorAnswer(1047, "08S01", "Unknown command"), next)
        }
    }

    /// Who the client wants to be from now on; its payload is that of `COM_CHANGE_USER`, command left out.
    mutating func change(_ request: LoginRequest) -> Action {
        begin(request, 1)
    }

    private mutating func begin(_ request: LoginRequest, _ next: UInt8) -> Action {
        guard request.user != nil else {
            guard transport.offersTLS else { return refuse(ErrorAnswer(1043, "08S01", "Bad handshake"), next) }
            return .startTLS
        }
        if transport.demandsTLS, !transport.isPrivate {
            return refuse(ErrorAnswer(3159, "HY000", "Connections without TLS are not allowed here"), next)
        }
        let method = request.plugin.flatMap(Method.init) ?? (request.plugin == nil ? .native : nil)
        guard let method, method != .clear || transport.isPrivate else { return ask(request, next) }
        // An answer to another method's question proves nothing; it is asked again.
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
            // As MariaDB does: clients that change their user answer to the greeting's whatever they are sent.
            $0.writeBytes(greeting.scramble)
            $0.writeInteger(UInt8(0))
        }
        return .send(buffer)
    }

    private mutating func verify(_ request: LoginRequest, _ method: Method, _ answer: [UInt8], _ next: UInt8) -> Action
    {
        // Somebody unknown is treated like somebody with another password.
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

    /// What a client of the SHA-2 method must hear before the verdict: that its proof was enough.
    static func proofWasEnough(_ request: LoginRequest, sequence: UInt8) -> ByteBuffer? {
        guard request.plugin == Method.sha2.rawValue, sequence > 2 else { return nil }
        var buffer = ByteBuffer()
        buffer.writePacket(sequence &- 1) { $0.writeBytes([1, 3]) }
        return buffer
    }

    private mutating func deny(_ request: LoginRequest, _ next: UInt8) -> Action {
        let word = request.answer.isEmpty ? "NO" : "YES"
        let name = "'\(request.user ?? "")'@'\(transport.client)'"
        return refuse(ErrorAnswer(1045, "28000", "Access denied for user \(name) (using password: \(word))"), next)
    }

    private mutating func refuse(_ error: ErrorAnswer, _ next: UInt8) -> Action {
        state = .over
        var buffer = ByteBuffer()
        error.write(to: &buffer, sequence: next)
        return .refuse(buffer)
    }
}

extension LoginRequest {
    /// `COM_CHANGE_USER` without its first byte, from a client that agreed on capabilities before.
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
