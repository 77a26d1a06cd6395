import Crypto
import Estate
import Foundation
import Systems
import TestSupport
import Testing
import Timeouts

@testable import Agent
@testable import AgentAPI

/// People and their passkeys, as a browser and its authenticator would speak for them.
@Suite(.testClock) struct LoginSessionsTests {
    private static let name = "console.weather.example"

    /// An authenticator with one key.
    private struct Authenticator {
        var key = P256.Signing.PrivateKey()
        var id = UUID().uuidString

        func answer(
            _ challenge: String,
            link: String = "",
            at name: String = LoginSessionsTests.name,
            flags: UInt8 = 5,
            type: String? = nil
        ) throws -> PasskeyResponse {
            let text = Data(challenge.utf8).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_")
                .replacing("=", with: "")
            let type = type ?? (link.isEmpty ? "webauthn.get" : "webauthn.create")
            let client = Data(#"{"type":"\#(type)","challenge":"\#(text)","origin":"https://\#(name)"}"#.utf8)
            let said = Data(SHA256.hash(data: Data(name.utf8))) + [flags, 0, 0, 0, 1]
            let signature = try key.signature(for: said + Data(SHA256.hash(data: client)))
            return PasskeyResponse(
                id: id,
                client: client.base64EncodedString(),
                authenticator: said.base64EncodedString(),
                proof: (link.isEmpty ? signature.derRepresentation : key.publicKey.derRepresentation)
                    .base64EncodedString(),
                link: link
            )
        }
    }

    private let clock = TestClock.current
    private let people: SharedState<ConsoleUsers>
    private let sessions: LoginSessions

    init() {
        let path = NSTemporaryDirectory() + "people-\(UUID().uuidString).json"
        people = SharedState(path: path, route: ConsoleAPI.sharePeople, peers: Peers(all: []))
        sessions = LoginSessions(name: Self.name, seal: TokenSigner(key: Secret("key")), people: people)
    }

    private func join(_ authenticator: Authenticator, as role: ConsoleUsers.Role = .operate) async throws -> String {
        let link = await sessions.link(for: "ann", role)
        return try await sessions.enter(authenticator.answer(link, link: link))
    }

    private func words(_ body: () async throws -> Void) async -> String {
        do {
            try await body()
            return "in"
        } catch { return (error as? LoginSessions.Refusal)?.words ?? "\(error)" }
    }

    @Test func `an invitation registers one device, which then logs in with its passkey`() async throws {
        let phone = Authenticator()
        let link = await sessions.link(for: "ann", .view)
        let first = try await sessions.enter(phone.answer(link, link: link))
        #expect(await sessions.visitor(first)?.person == "ann")
        #expect(await sessions.visitor(first)?.role == .view)
        #expect(
            await words { _ = try await sessions.enter(Authenticator().answer(link, link: link)) }
                .contains("was already used")
        )
        let challenge = sessions.challenge()
        let second = try await sessions.enter(phone.answer(challenge))
        #expect(await sessions.visitor(second)?.person == "ann")
        #expect(
            await words { _ = try await sessions.enter(phone.answer(challenge)) }.contains("challenge was already used")
        )
    }

    @Test func `a limited invitation ends earlier ones, and gives no session for the whole estate`() async throws {
        let earlier = await sessions.link(for: "eve", .operate)
        let link = await sessions.link(for: "eve", limitedTo: LimitedEstate.limit("site"))
        let session = try await sessions.enter(Authenticator().answer(link, link: link))
        #expect(await sessions.visitor(session) == nil)
        #expect(await sessions.holder(ofSession: session)?.limit?.summary(among: nil) == "site")
        #expect(await words { try await sessions.check(earlier) }.contains("has expired"))
    }

    @Test func `a new key ends invitations, sessions and probe passes, and passkeys still log in`() async throws {
        let phone = Authenticator()
        let session = try await join(phone)
        let link = await sessions.link(for: "thief", .operate)
        let challenge = sessions.challenge()
        let probe = ProbePass(name: "photos.example", seal: sessions.seal).token(at: TaskClock.unixTime)

        let rotated = LoginSessions(
            name: Self.name,
            seal: TokenSigner(key: Secret("new")),
            people: people
        )
        #expect(await rotated.visitor(session) == nil)
        #expect(await words { _ = try await rotated.enter(Authenticator().answer(link, link: link)) } != "in")
        #expect(await words { _ = try await rotated.enter(phone.answer(challenge)) } != "in")
        #expect(!ProbePass(name: "photos.example", seal: rotated.seal).isValid(probe, at: TaskClock.unixTime))
        let fresh = try await rotated.enter(phone.answer(rotated.challenge()))
        #expect(await rotated.visitor(fresh)?.person == "ann")
    }

    @Test func `a device that logs in too often waits, and others do not`() async throws {
        let (phone, laptop) = (Authenticator(), Authenticator())
        for device in [phone, laptop] { _ = try await join(device) }
        func logIn(_ device: Authenticator) async -> String {
            await words { _ = try await sessions.enter(device.answer(sessions.challenge())) }
        }
        for _ in 0..<LoginSessions.loginLimit { #expect(await logIn(phone) == "in") }
        #expect(await logIn(phone).contains("too often"))
        #expect(await logIn(laptop) == "in")
        clock.advance(seconds: 300)
        #expect(await logIn(phone) == "in")
    }

    @Test func `a guest joins once, logs in and out, and never counts as a user of the console`() async throws {
        let phone = Authenticator()
        let link = await sessions.link(for: "bob", .guest)
        _ = try await sessions.enter(phone.answer(link, link: link))
        #expect(await words { try await sessions.check(link) }.contains("already used"))
        #expect(await words { _ = try await join(phone) } != "in")
        let session = try await sessions.enter(phone.answer(sessions.challenge()))
        #expect(await sessions.holder(ofSession: session)?.role == .guest)
        #expect(await sessions.visitor(session) == nil)
        await sessions.leave(session, everywhere: false)
        #expect(await sessions.holder(ofSession: session) == nil)
        await people.change { $0.remove("bob") }
        #expect(await words { _ = try await sessions.enter(phone.answer(sessions.challenge())) } != "in")
    }

    @Test func `an invitation can be validated before a passkey is created`() async throws {
        let (used, old) = (await sessions.link(for: "ann", .view), await sessions.link(for: "ann", .view))
        #expect(await words { try await sessions.check(used) } == "in")
        _ = try await sessions.enter(Authenticator().answer(used, link: used))
        #expect(await words { try await sessions.check(used) }.contains("a new one with `trivet console --add ann`"))
        #expect(await words { try await sessions.check(old) } == "in")
        clock.advance(seconds: 901)
        #expect(await words { try await sessions.check(old) }.contains("expired"))
        #expect(await words { try await sessions.check(old + "0") }.contains("not a valid invitation"))
    }

    @Test func `a login with the wrong origin, challenge or key is refused`() async throws {
        let phone = Authenticator()
        _ = try await join(phone)
        let old = sessions.challenge()
        clock.advance(seconds: 301)
        let answers = [
            try phone.answer(old), try phone.answer("guess"),
            try phone.answer(sessions.challenge(), at: "evil.example"),
            try phone.answer(sessions.challenge(), flags: 1),
            try phone.answer(sessions.challenge(), type: "webauthn.create"),
            try Authenticator(id: phone.id).answer(sessions.challenge()),
            try Authenticator().answer(sessions.challenge()),
        ]
        for answer in answers { #expect(await words { _ = try await sessions.enter(answer) } != "in") }
        #expect(await words { _ = try await sessions.enter(phone.answer(sessions.challenge())) } == "in")
    }

    @Test func `an invitation expires after fifteen minutes, and its role cannot be changed`() async throws {
        let link = await sessions.link(for: "ann", .view)
        let forged = link.replacing("view", with: "operate")
        #expect(await words { _ = try await sessions.enter(Authenticator().answer(forged, link: forged)) } != "in")
        clock.advance(seconds: 901)
        #expect(
            await words { _ = try await sessions.enter(Authenticator().answer(link, link: link)) }.contains("expired")
        )
        #expect(await people.content.devices.isEmpty)
    }

    @Test func `logging out everywhere or removing a user ends the sessions on all devices`() async throws {
        let phone = Authenticator()
        let (one, other) = (try await join(phone), try await join(Authenticator()))
        await sessions.leave(other, everywhere: false)
        #expect(await sessions.visitor(other) == nil)
        #expect(await sessions.visitor(one) != nil)
        let unused = await sessions.link(for: "ann", .operate)
        await sessions.leave(one, everywhere: true)
        #expect(await sessions.visitor(one) == nil)
        #expect(await words { _ = try await sessions.enter(Authenticator().answer(unused, link: unused)) } != "in")
        let fresh = try await sessions.enter(phone.answer(sessions.challenge()))
        #expect(await sessions.visitor(fresh) != nil)
        await people.change { $0.remove("ann") }
        #expect(await sessions.visitor(fresh) == nil)
        #expect(await words { _ = try await sessions.enter(phone.answer(sessions.challenge())) } != "in")
    }

    @Test func `a session ends a month after the login, even if it is in use`() async throws {
        let session = try await join(Authenticator())
        clock.advance(seconds: 29 * 86400)
        #expect(await sessions.visitor(session) != nil)
        #expect(await sessions.visitor(session.replacing(".0-0.", with: ".1-0.")) == nil)
        clock.advance(seconds: 86400)
        #expect(await sessions.visitor(session) == nil)
    }

    @Test func `user lists converge after a partition, and removed devices stay removed`() {
        var (one, other) = (ConsoleUsers(), ConsoleUsers())
        let device = ConsoleUsers.Device(person: "ann", role: .operate, key: "k", link: "1", added: 1)
        one.devices = ["a": device]
        other.devices = ["a": device, "b": device]
        one.remove("ann")
        let before = (one, other)
        one.merge(before.1)
        other.merge(before.0)
        #expect(one == other)
        #expect(one.devices["a"]?.isRemoved == true)
        #expect(one.devices["b"]?.isRemoved == false)
        #expect(one.rounds == ["ann": 1])
    }

    @Test func `the hosted console may run a job and approve an update, but may pass no other option`() {
        let allowed = ["jobs --run -- clean", "update --now --approval 1f -- site_web"]
        let refused = ["jobs --run -- -h", "update --now --yes -- site_web", "update --now --approval -y -- site_web"]
        for line in allowed + refused {
            let words: [String] = line.split(separator: " ").map { String($0) }
            #expect(ConsoleCommandRequest(session: "", words: words).isAllowed == allowed.contains(line), "\(line)")
        }
    }

    @Test(arguments: [
        (["service", "restart", "--", "site_web"], true), (["service", "scale", "--", "site_web", "3"], true),
        (["service", "restart", "--", "--estate"], false), (["host", "reboot", "--", "merlin"], false),
        (["service", "restart", "site_web", "x"], false), (["service", "exec", "--", "site_web"], false),
        (["service", "move", "--", "site_web", "merlin", "--yes"], false),
        (["service", "restart", "--", "site web"], false),
        (["service", "restart", "--", ""], false),
    ])
    func `the hosted console allows service commands only with valid arguments`(words: [String], isAllowed: Bool) {
        #expect(ConsoleCommandRequest(session: "", words: words).isAllowed == isAllowed)
    }
}
