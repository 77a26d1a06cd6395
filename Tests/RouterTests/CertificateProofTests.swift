import Foundation
import NIOCore
import NIOPosix
import RouterProtocol
import Testing

@testable import Router

/// Clients of MariaDB 11.4 and later trust a certificate of an unknown authority when the answer to their login proves it.
@Suite struct CertificateProofTests {
    /// What Connector/C 3.4.8 sent over TLS and accepted, from a server with the certificate below.
    private static let scramble = Array(UInt8(0x21)...0x34)
    private static let fingerprint = bytes("eb271e209651433cc237a754388b3948abd9347bf20dbea0bdb3ba91f7f05d48")
    private static let login = ByteBuffer(
        bytes: bytes(
            """
            84aabe00000000402d000000000000000000000000000000000000000000000061707000142a090b785513d2d48c39965073f660aac05d9b0c\
            6d7973716c5f6e61746976655f70617373776f726400
            """
        )
    )
    private static let proof = "\u{1}FA8F002A9C8B83A4D59D3B583D59235AA373116077D0D5C0B0A4443AFD557C18"
    private static let change = ByteBuffer(
        bytes: bytes(
            """
            6f7468657200140b82cdce046dad3588d468c2156247cc4d871642002d006d7973716c5f6e61746976655f70617373776f726400
            """
        )
    )
    private static let proofOfOther = "\u{1}36CD6D653F48B2AD7ADB17B2FEE42F5B12CEC29C40D12541047A601DC1937494"

    private static func bytes(_ hex: String) -> [UInt8] {
        stride(from: 0, to: hex.utf8.count, by: 2).compactMap { UInt8(hex.dropFirst($0).prefix(2), radix: 16) }
    }

    private func server(isSecured: Bool = true) -> ClientLogin {
        var login = ClientLogin(
            greeting: Greeting(version: "x", connection: 7, scramble: Self.scramble, capabilities: .offered),
            transport: .init(offersTLS: true, demandsTLS: false, isPrivate: false, client: "10.0.0.9")
        ) { [$0] }
        if isSecured { login.secured(fingerprint: Self.fingerprint) }
        return login
    }

    @Test func `a login over TLS and a change of user are answered with what Connector/C accepts`() throws {
        var login = server()
        _ = login.received(Self.login, sequence: 2)
        #expect(login.certificateProof == Self.proof)
        let change = LoginRequest(change: Self.change, capabilities: .routed, collation: 45)
        _ = login.change(try #require(change))
        #expect(login.certificateProof == Self.proofOfOther)
    }

    @Test func `the scramble stays the same when a client is asked for another method`() {
        var login = server()
        var request = LoginRequest(capabilities: .offered, collation: 45, user: "app")
        request.plugin = "client_ed25519"
        let switched = ByteBuffer(bytes: [0xFE] + Array("mysql_native_password".utf8) + [0] + Self.scramble + [0])
        var packet = ByteBuffer()
        packet.writePacket(1) { $0.writeImmutableBuffer(switched) }
        #expect(login.change(request) == .send(packet))
        let answer = Method.native.proof(password: "app", scramble: Self.scramble)
        _ = login.received(ByteBuffer(bytes: answer), sequence: 2)
        #expect(login.certificateProof == Self.proof)
    }

    @Test func `the answer proves nothing without TLS, without a password and for other methods`() {
        var login = server(isSecured: false)
        _ = login.received(Self.login, sequence: 1)
        #expect(login.certificateProof.isEmpty)
        for (method, password) in [(Method.native, ""), (.sha2, "app"), (.clear, "app")] {
            let proof = method.certificateProof(
                password: password,
                scramble: Self.scramble,
                fingerprint: Self.fingerprint
            )
            #expect(proof.isEmpty)
        }
    }

    @Test func `the router's answer to a login over TLS proves its certificate`() async throws {
        let members = try await RouterStage.members(["a"])
        var settings = RouterStage.settings(members, host: "a")
        let folder = FileManager.default.temporaryDirectory.appending(path: "trivet-certificate-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        settings.tls = try TestCertificate.write(to: folder)
        let stage = try RouterStage(settings)
        settings.tls?.members = .required
        let rules = try LoadedRouterSettings(settings)
        try await stage.run {
            // From now on there is a member.
            _ = try await stage.client()
            let router = try await listen(stage)
            let loop = RouterStage.group.next()
            let client = try await connect(to: try #require(router.localAddress), rules, on: loop)
            let (scramble, message) = try await stage.eventually {
                try await loop.submit {
                    client.value.isReady
                        ? client.value.greeting.map { ($0.scramble, client.value.welcome.message) } : nil
                }.get()
            }
            #expect(
                message
                    == Method.native.certificateProof(password: "p", scramble: scramble, fingerprint: Self.fingerprint)
            )
            try await loop.submit { client.value.quit() }.get()
            try await router.close()
        }
    }

    /// At the address that the certificate names, and at a port that nobody else has.
    private func listen(_ stage: RouterStage) async throws -> any Channel {
        let (workers, fleet) = (stage.workers, stage.fleet)
        return try await ServerBootstrap(group: RouterStage.group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let worker = try #require(workers.worker(of: channel.eventLoop))
                    let session = Session(
                        id: fleet.registry.arrived(worker: worker.index),
                        worker: worker,
                        client: "127.0.0.1",
                        transport: .init(offersTLS: true, demandsTLS: true, isPrivate: false, client: "127.0.0.1")
                    )
                    try channel.pipeline.syncOperations.addHandler(session)
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    /// Logs in as another router would.
    private func connect(to address: SocketAddress, _ rules: LoadedRouterSettings, on loop: any EventLoop) async throws
        -> NIOLoopBound<BackendConnection>
    {
        let request = MemberLogin.Request(
            user: "u",
            password: "p",
            collation: 45,
            capabilities: .routed,
            wantsTLS: true
        )
        return try await loop.flatSubmit {
            let client = NIOLoopBound(
                BackendConnection(
                    member: 0,
                    name: "router",
                    key: BackendKey(member: 0, user: "u", capabilities: [], collation: 45),
                    login: MemberLogin(request),
                    tls: rules.memberTLS,
                    logger: RouterStage.logger
                ),
                eventLoop: loop
            )
            return ClientBootstrap(group: loop)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(client.value)
                    }
                }
                .connect(to: address).map { _ in client }
        }.get()
    }
}

/// A certificate for 127.0.0.1 with its key and its authority, made for these tests alone.
private enum TestCertificate {
    /// As the settings name them; members are spoken to without TLS.
    static func write(to folder: URL) throws -> RouterSettings.TLS {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let paths = try [("ca.pem", authority), ("router.pem", certificate), ("router.key", key)].map { name, text in
            let place = folder.appending(path: name)
            try Data(text.utf8).write(to: place)
            return place.path()
        }
        var tls = RouterSettings.TLS(authority: paths[0], certificate: paths[1], key: paths[2])
        tls.members = .off
        return tls
    }

    private static let authority = """
        -----BEGIN CERTIFICATE-----
        MIIBrDCCAVGgAwIBAgIUMrAcWk1EXvtlvxfUB4so6RxgvcUwCgYIKoZIzj0EAwIw
        KjEPMA0GA1UECgwGVHJpdmV0MRcwFQYDVQQDDA50ZXN0IGF1dGhvcml0eTAgFw0y
        MDAxMDEwMDAwMDBaGA8yMTIwMDEwMTAwMDAwMFowKjEPMA0GA1UECgwGVHJpdmV0
        MRcwFQYDVQQDDA50ZXN0IGF1dGhvcml0eTBZMBMGByqGSM49AgEGCCqGSM49AwEH
        A0IABO+7KxsEMFB//JjqpNGJ4YzMozTd4px344TBhz3pktfUpAKWOK7DddAtBBFR
        uCZwampdsA5VfK9+SlvQJiNGUXKjUzBRMB0GA1UdDgQWBBQ3NWdjP9OvstkyAba0
        jg2NZDQS6jAfBgNVHSMEGDAWgBQ3NWdjP9OvstkyAba0jg2NZDQS6jAPBgNVHRMB
        Af8EBTADAQH/MAoGCCqGSM49BAMCA0kAMEYCIQCh5mciV//dObLD/6SIRAmELdi2
        y8FgM8NDpm+Qy+XHvgIhANpVB8jdV5mL/VCwxVj+9gS6Fu2cOEGUyGKLaNA4YuVR
        -----END CERTIFICATE-----
        """

    private static let certificate = """
        -----BEGIN CERTIFICATE-----
        MIIBkjCCATigAwIBAgIUJ9vHoP7lqEiG5DXlp2R1XDg2yRYwCgYIKoZIzj0EAwIw
        KjEPMA0GA1UECgwGVHJpdmV0MRcwFQYDVQQDDA50ZXN0IGF1dGhvcml0eTAgFw0y
        MDAxMDEwMDAwMDBaGA8yMTIwMDEwMTAwMDAwMFowETEPMA0GA1UEAwwGcm91dGVy
        MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEkV0mEUAr7a7UH/fUVMdLGBQR5kIH
        gNBkW2NXWmv4E1RW9rSwfX40ta0BNOMdALa6UMjPMEVtyc9yL7bTuE3gXqNTMFEw
        DwYDVR0RBAgwBocEfwAAATAdBgNVHQ4EFgQUyk5XO5b0KTiJhiiAjsB26QFdSJMw
        HwYDVR0jBBgwFoAUNzVnYz/Tr7LZMgG2tI4NjWQ0EuowCgYIKoZIzj0EAwIDSAAw
        RQIgIEW/t2oRT5gMKa4FdaTgTrmLsh/cDsQ1j3YlouEvPbMCIQCv/xDPtQwxAxrN
        LloRIOnL16pE6SGSmAV1MZKTmqHcxA==
        -----END CERTIFICATE-----
        """

    private static let key = """
        -----BEGIN PRIVATE KEY-----
        MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgASvLB06jjE7eLN+/
        YaDNz1xzNsnqijQDWBUovwaegkmhRANCAASRXSYRQCvtrtQf99RUx0sYFBHmQgeA
        0GRbY1daa/gTVFb2tLB9fjS1rQE04x0AtrpQyM8wRW3Jz3IvttO4TeBe
        -----END PRIVATE KEY-----
        """
}
