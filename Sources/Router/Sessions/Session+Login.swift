import NIOCore
import NIOSSL
import RouterProtocol

extension Session {
    func obey(_ action: ClientLogin.Action) {
        switch action {
        case .send(let bytes): write(bytes)
        case .startTLS: startTLS()
        case .accept(let request, let sequence): enter(request, sequence)
        case .refuse(let bytes):
            worker.counts.refused += 1
            write(bytes)
            drop()
        }
    }

    private func startTLS() {
        guard let tls = worker.rules.clientTLS else { return drop() }
        login.secured(fingerprint: tls.fingerprint)
        insert(NIOSSLServerHandler(context: tls.context))
    }

    /// Adds a TLS or compression handler to the client's pipeline, and passes already buffered input through it.
    private func insert(_ handler: some ChannelDuplexHandler) {
        guard let context else { return }
        flush()
        outlet.shut()
        isPlain = false
        let rest = inbound
        inbound = ByteBuffer()
        do {
            try context.pipeline.syncOperations.addHandler(handler, position: .before(self))
            guard rest.readableBytes > 0 else { return }
            let inner = try context.pipeline.syncOperations.context(handler: handler)
            handler.channelRead(context: inner, data: NIOAny(rest))
            handler.channelReadComplete(context: inner)
        } catch {
            drop()
        }
    }

    /// Initialises the session for an authenticated client and starts to connect to its database member.
    private func enter(_ request: LoginRequest, _ sequence: UInt8) {
        guard let name = request.user, let user = worker.rules.users[name] else { return drop() }
        if isAdmitted, let before = self.user { worker.fleet.registry.leave(before.name) }
        self.user = user
        isAdmitted = false
        capabilities = request.capabilities.intersection(.routed)
        compresses = request.capabilities.contains(.compress)
        collation = LoginCollation.resolve(request.collation, offered: login.greeting.collation, for: user)
        attributes = request.attributes
        settleLogin()
        state = SessionState(collation: collation)
        state.schema = request.database
        state.applyDefaults(of: user)
        ClientLogin.fastAuthSuccess(request, sequence: sequence).map(write)
        phase = .serving
        start(Job(kind: .enter(sequence: sequence)))
    }

    /// Handles `COM_CHANGE_USER` by releasing the backend connections and authenticating the client again.
    func changeUser(_ request: ByteBuffer) {
        var payload = request
        payload.moveReaderIndex(forwardBy: Packet.headerSize + 1)
        guard let change = LoginRequest(change: payload, capabilities: capabilities, collation: collation) else {
            return fail(ErrorPacket(1043, "08S01", "Bad handshake"))
        }
        release(main, isClean: state.isMovable)
        release(reader, isClean: state.isMovable)
        main = nil
        reader = nil
        prepared = [:]
        phase = .login
        expectLogin()
        login.passwords = worker.rules.passwords
        obey(login.change(change))
    }

    /// Completes the client's login once the main backend connection is ready and has selected the schema.
    func entered(_ sequence: UInt8) {
        state.status = main?.status ?? [.autocommit]
        var answer = OKPacket(status: state.status)
        answer.message = login.certificateProof
        var buffer = ByteBuffer()
        answer.write(to: &buffer, sequence: sequence)
        write(buffer)
        if compresses {
            compresses = false
            let compression = Compression()
            self.compression = compression
            insert(compression)
        }
        if isPlain {
            flush()
            outlet.open(context)
        }
        finish()
    }

    /// The session's user as the current settings define it. Its passwords may have changed since the client logged in.
    var currentUser: RouterSettings.User? { user.map { worker.rules.users[$0.name] ?? $0 } }

    /// Whether a login that a member refused is worth repeating with another of the user's passwords.
    func triesAnotherPassword(after error: ErrorPacket, on backend: BackendConnection) -> Bool {
        guard error.isAccessDenied, let user = currentUser, user.passwords != [backend.password] else { return false }
        worker.memberPasswords.noteRefusal(of: backend.password, for: user, on: backend.member)
        guard let job, backend === main else { return false }
        job.refusedLogins += 1
        // Try each password twice, because the member's password may change between two attempts.
        return job.refusedLogins < 2 * user.passwords.count
    }

    /// Returns the credentials and options with which the session logs in to a database member.
    func request(for member: Int) -> MemberLogin.Request? {
        guard let user = currentUser else { return nil }
        return MemberLogin.Request(
            user: user.name,
            password: worker.memberPasswords.password(for: user, on: member),
            database: state.schema,
            collation: collation,
            capabilities: capabilities,
            attributes: attributes,
            wantsTLS: worker.rules.memberTLS != nil
        )
    }
}
