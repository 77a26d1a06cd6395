import NIOCore

/// Logs the router in to a database member. This state machine takes packets and returns actions, and does no I/O.
struct MemberLogin: Sendable {
    enum Action: Sendable, Equatable {
        case send(ByteBuffer)
        /// Send the first packet to request TLS, switch to TLS, and then send the second packet.
        case startTLS(ByteBuffer, then: ByteBuffer)
        case wait
        /// The login succeeded. The value is the payload of the server's OK packet.
        case done(ByteBuffer)
        case failed(ErrorPacket)
    }

    struct Request: Sendable, Equatable {
        var user: String
        var password: String
        var database: String?
        var collation: UInt8
        var capabilities: Capabilities
        var attributes: [UInt8]?
        var wantsTLS: Bool
    }

    private enum State { case greeting, verdict, over }

    let request: Request
    private(set) var greeting: Greeting?
    /// The negotiated capabilities. Empty until the server's greeting has arrived.
    private(set) var capabilities: Capabilities = []
    private var state = State.greeting
    private var method = Method.native
    private var scramble: [UInt8] = []

    init(_ request: Request) { self.request = request }

    mutating func received(_ payload: ByteBuffer, sequence: UInt8) -> Action {
        if payload.firstByte == 0xFF, let error = ErrorPacket(payload: payload) {
            state = .over
            return .failed(error)
        }
        switch state {
        case .greeting: return handleGreeting(payload)
        case .verdict: return handleAuthResult(payload, sequence)
        case .over: return .failed(Self.unexpected)
        }
    }

    private static let unexpected = ErrorPacket(1043, "08S01", "the database member sent an invalid login response")

    private mutating func handleGreeting(_ payload: ByteBuffer) -> Action {
        guard let greeting = Greeting(payload: payload) else { return .failed(Self.unexpected) }
        self.greeting = greeting
        scramble = greeting.scramble
        method = Method(rawValue: greeting.plugin).flatMap { $0 == .clear ? nil : $0 } ?? .native
        capabilities = request.capabilities
            .union([.protocol41, .secureConnection, .pluginAuthentication, .sessionTracking, .transactions])
            .intersection(greeting.capabilities)
            .subtracting([.connectWithDatabase, .tls, .lengthEncodedAuthentication])
        if request.database != nil { capabilities.insert(.connectWithDatabase) }
        if request.attributes == nil { capabilities.remove(.connectAttributes) }
        state = .verdict
        return request.wantsTLS ? secure(greeting) : .send(login(sequence: 1))
    }

    private mutating func secure(_ greeting: Greeting) -> Action {
        guard greeting.capabilities.contains(.tls) else {
            return .failed(ErrorPacket(2026, "HY000", "the database member does not offer TLS"))
        }
        capabilities.insert(.tls)
        var first = ByteBuffer()
        LoginRequest(capabilities: capabilities, collation: request.collation).write(to: &first, sequence: 1)
        return .startTLS(first, then: login(sequence: 2))
    }

    private func login(sequence: UInt8) -> ByteBuffer {
        var login = LoginRequest(capabilities: capabilities, collation: request.collation, user: request.user)
        login.answer = method.proof(password: request.password, scramble: scramble)
        login.database = request.database
        login.plugin = method.rawValue
        login.attributes = request.attributes
        var buffer = ByteBuffer()
        login.write(to: &buffer, sequence: sequence)
        return buffer
    }

    private mutating func handleAuthResult(_ payload: ByteBuffer, _ sequence: UInt8) -> Action {
        switch payload.firstByte {
        case 0x00:
            state = .over
            return .done(payload)
        case 0xFE: return handleAuthSwitch(payload, sequence &+ 1)
        case 0x01: return handleMoreData(payload, sequence &+ 1)
        default: return .failed(Self.unexpected)
        }
    }

    private mutating func handleAuthSwitch(_ payload: ByteBuffer, _ next: UInt8) -> Action {
        var fields = Fields(payload)
        _ = fields.skip(1)
        let name = fields.terminated() ?? Method.native.rawValue
        guard let method = Method(rawValue: name), method != .clear || request.wantsTLS else {
            return .failed(ErrorPacket(2059, "HY000", "the database member requires the unsupported plugin \(name)"))
        }
        self.method = method
        let asked = fields.remainder()
        if !asked.isEmpty { scramble = Array(asked.prefix(20)) }
        return .send(Self.packet(method.proof(password: request.password, scramble: scramble), next))
    }

    /// Handles a `caching_sha2_password` status: 3 means that the hash was accepted, and 4 requests the plain password.
    private func handleMoreData(_ payload: ByteBuffer, _ next: UInt8) -> Action {
        switch payload.getInteger(at: payload.readerIndex + 1, as: UInt8.self) {
        case 3: .wait
        case 4 where request.wantsTLS: .send(Self.packet(Array(request.password.utf8) + [0], next))
        default: .failed(ErrorPacket(2061, "HY000", "the database member requires the plain password, which needs TLS"))
        }
    }

    private static func packet(_ bytes: [UInt8], _ sequence: UInt8) -> ByteBuffer {
        var buffer = ByteBuffer()
        buffer.writePacket(sequence) { $0.writeBytes(bytes) }
        return buffer
    }
}
