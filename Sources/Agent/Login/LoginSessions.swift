import AgentAPI
import Escaping
import FoundationEssentials
import Planning
import Systems
import Timeouts

extension ConsoleUsers: SharedContent {}

/// Authenticates console users by their passkeys. This runs in the agent, so that a vulnerability in the public console
/// process cannot grant access.
struct LoginSessions: Sendable {
    struct Refusal: Error { var words: String }

    /// The console's host name, such as `console.weather.example`.
    let name: String
    let seal: TokenSigner
    let people: SharedState<ConsoleUsers>

    /// The most unexpired challenges that one device may use, which limits the list that agents replicate.
    static let loginLimit = 30
    fileprivate static let month = 30 * 86400

    /// Creates an invitation token that registers one device. It expires after fifteen minutes.
    func link(for person: String, _ role: ConsoleUsers.Role, number: String = LoginSessions.number()) async -> String {
        let round = await people.content.rounds[person, default: 0]
        return seal.write("link", [person, role.rawValue, "\(round)", "\(TaskClock.unixTime + 900)", number])
    }

    /// Sets a person's limit, and creates an invitation token. An older agent takes it for a guest's.
    func link(for person: String, limitedTo limit: StackLimit) async -> String {
        let now = TaskClock.unixTime
        await people.change { $0.setLimit(limit, of: person, now: now) }
        return await link(for: person, .guest, number: ConsoleUsers.limitedLinkPrefix + Self.number())
    }

    /// Creates a single-use challenge for a passkey to sign. It expires after five minutes.
    func challenge() -> String { seal.write("challenge", ["\(TaskClock.unixTime + 300)", Self.number()]) }

    /// The decoded contents of an invitation link.
    private struct Link {
        var person: String
        var role: ConsoleUsers.Role
        var round: Int
        var end: Int
        var number: String

        /// Whether the invitation is still valid: not expired, revoked or used.
        func holds(in people: ConsoleUsers, at now: Int) -> Bool {
            end > now && people.rounds[person, default: 0] == round
                && !people.allDevices.contains { $0.link == number }
        }

        var refusal: Refusal {
            Refusal(
                words:
                    "this link has expired or was already used; create a new one with `trivet console --add \(person)`"
            )
        }
    }

    private func read(_ link: String) throws(Refusal) -> Link {
        guard let words = seal.read("link", link), words.count == 5, let role = ConsoleUsers.Role(rawValue: words[1]),
            let round = Int(words[2]), let end = Int(words[3])
        else { throw Refusal(words: "this link is not a valid invitation to this console") }
        return Link(person: words[0], role: role, round: round, end: end, number: words[4])
    }

    /// Throws if the invitation link is no longer valid. Browsers call this before they create a passkey.
    func check(_ link: String) async throws(Refusal) {
        let link = try read(link)
        guard link.holds(in: await people.content, at: TaskClock.unixTime) else { throw link.refusal }
    }

    /// Logs in with a passkey, or registers a new one from an invitation.
    ///
    /// - Returns: the session token.
    func enter(_ answer: PasskeyResponse) async throws(Refusal) -> String {
        guard let challenge = answer.challenge(of: name) else {
            throw Refusal(
                words: "the passkey response is for another site, or your device did not verify your identity"
            )
        }
        if answer.link.isEmpty { try await login(answer, challenge) } else { try await join(answer, challenge) }
        return await session(of: answer.device)
    }

    private func login(_ answer: PasskeyResponse, _ challenge: String) async throws(Refusal) {
        guard let words = seal.read("challenge", challenge), let end = words.first.flatMap({ Int($0) }),
            end > TaskClock.unixTime
        else {
            throw Refusal(words: "the login timed out: reload the page")
        }
        guard let device = await people.content.device(answer.device), !device.isRemoved,
            answer.isSigned(by: device.key)
        else {
            throw Refusal(
                words: "this passkey is not registered; get an invitation link with `trivet console --add NAME`"
            )
        }
        let time = TaskClock.unixTime
        let nonce = words[1]
        let prefix = "login.\(answer.device)."
        let problem: String? = await people.change { users -> String? in
            guard users.answered[nonce] == nil else { return "this login challenge was already used: reload the page" }
            let recent = users.answered.filter { $0.value > time && $0.key.hasBytePrefix(prefix) }
            guard recent.count < Self.loginLimit else { return "this device logged in too often: wait five minutes" }
            // The first record stops a replay. The second counts the device's logins.
            users.answered[nonce] = end
            users.answered[prefix + nonce] = end
            return nil
        }
        if let problem { throw Refusal(words: problem) }
    }

    private func join(_ answer: PasskeyResponse, _ challenge: String) async throws(Refusal) {
        let link = try read(answer.link)
        let time = TaskClock.unixTime
        guard challenge == answer.link, answer.isKey else {
            throw Refusal(words: "this passkey was not created for this link: open the link again")
        }
        let device = ConsoleUsers.Device(
            person: link.person,
            role: link.role,
            key: answer.proof,
            link: link.number,
            added: time
        )
        let isNew = await people.change { people in
            guard link.holds(in: people, at: time), people.device(answer.device) == nil else { return false }
            people.add(device, id: answer.device)
            return true
        }
        guard isNew else { throw link.refusal }
    }

    private func session(of device: String) async -> String {
        let people = await people.content
        let round = people.round(of: device, of: people.device(device)?.person ?? "")
        return seal.write("session", [device, round, "\(TaskClock.unixTime)"])
    }

    /// The device and person to whom a valid session, ticket or pass was issued.
    struct Holder: Sendable {
        var device: String
        var round: String
        var person: String
        var role: ConsoleUsers.Role
        /// The token's age in seconds.
        var age: Int
        /// The time of the login with the passkey, from which the token descends.
        var loginTime: Int
        /// The stacks that the holder sees in the console. Such a holder's role is `guest`.
        var limit: StackLimit?

        /// Returns the fields of a new token, which the same logout revokes.
        func words(at now: Int) -> [String] { [device, round, "\(now)", "\(loginTime)"] }

        /// Whether the token may be exchanged for a new one. Without this limit, a stolen token would never expire.
        func isRenewable(at now: Int) -> Bool { now - loginTime < LoginSessions.month }
    }

    /// Looks up the fields of a verified token. Returns nil if the token has expired or was revoked.
    ///
    /// A token without a fourth field, such as a session, was issued at the login.
    func holder(of words: [String], lifetime: Int) async -> Holder? {
        guard (3...4).contains(words.count), let begin = Int(words[2]), let loginTime = Int(words[words.count - 1])
        else { return nil }
        let people = await people.content
        let age = TaskClock.unixTime - begin
        guard age < lifetime, let device = people.device(words[0]), !device.isRemoved,
            words[1] == people.round(of: words[0], of: device.person)
        else { return nil }
        return Holder(
            device: words[0],
            round: words[1],
            person: device.person,
            role: device.role,
            age: age,
            loginTime: loginTime,
            limit: people.limit(of: device)
        )
    }

    func holder(ofSession session: String) async -> Holder? {
        await holder(of: seal.read("session", session) ?? [], lifetime: Self.month)
    }

    /// Returns the console's user, or nil if the session is invalid, has expired, or is a guest's or a limited one.
    func visitor(_ session: String) async -> ConsoleVisitor? {
        guard let holder = await holder(ofSession: session), holder.role != .guest else { return nil }
        return ConsoleVisitor(person: holder.person, role: holder.role)
    }

    /// Logs the user out of this device, or out of all their devices.
    func leave(_ session: String, everywhere: Bool) async {
        guard let holder = await holder(ofSession: session) else { return }
        await people.change { $0.rounds[everywhere ? holder.person : holder.device, default: 0] += 1 }
    }

    static func number() -> String { Digest.hex((0..<12).map { _ in UInt8.random(in: 0...255) }) }
}
