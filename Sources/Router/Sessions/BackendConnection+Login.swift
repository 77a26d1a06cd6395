import NIOCore
import NIOSSL

extension BackendConnection {
    func processLogin() -> Bool {
        guard case .login(var login) = phase else { return false }
        guard let packet = Packet.take(from: &pending) else { return false }
        let action = login.received(packet.payload, sequence: packet.sequence)
        phase = .login(login)
        switch action {
        case .send(let bytes): context?.writeAndFlush(wrapOutboundOut(bytes), promise: nil)
        case .startTLS(let first, let second): secure(first, second)
        case .wait: break
        case .done(let payload): welcomed(login, payload)
        case .failed(let error):
            let owner = owner
            close()
            owner?.backendFailed(self, error)
            return false
        }
        return true
    }

    private func secure(_ first: ByteBuffer, _ second: ByteBuffer) {
        guard let context, let tls else { return abandon("TLS is not set up") }
        context.writeAndFlush(wrapOutboundOut(first), promise: nil)
        do {
            // An IP address cannot be sent as the TLS server name (SNI). It is still verified against the certificate.
            let handler = try NIOSSLClientHandler(context: tls, serverHostname: nil)
            try context.pipeline.syncOperations.addHandler(handler, position: .before(self))
        } catch {
            return abandon(ConnectionErrorMessage.of(error))
        }
        context.writeAndFlush(wrapOutboundOut(second), promise: nil)
    }

    private func welcomed(_ login: MemberLogin, _ payload: ByteBuffer) {
        greeting = login.greeting
        capabilities = login.capabilities
        welcome = OKPacket(payload: payload) ?? OKPacket()
        status = welcome.status
        phase = .ready
        if tls == nil { outlet.open(context) }
        send(Command.text(.query, SessionState.greeting), form: .results, for: .nothing)
        owner?.backendIsReady(self)
        flush()
    }
}
