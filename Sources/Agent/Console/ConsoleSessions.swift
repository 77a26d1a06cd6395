import AgentAPI
import FoundationEssentials
import Planning
import Systems

extension ConsolePeople: SharedContent {}

/// Knows people by their passkeys. What decides is here, and not in the process that strangers talk to: a hole there lets nobody in.
struct ConsoleSessions: Sendable {
    struct Refusal: Error { var words: String }

    /// The console's name, such as `console.weather.example`.
    let name: String
    let seal: Seal
    let people: SharedState<ConsolePeople>
    var now: @Sendable () -> Int = { Int(Date().timeIntervalSince1970) }

    private static let month = 30 * 86400

    /// What a device is let in by, once, within fifteen minutes.
    func link(for person: String, _ role: ConsolePeople.Role) async -> String {
        let round = await people.content.rounds[person, default: 0]
        return seal.write("link", [person, role.rawValue, "\(round)", "\(now() + 900)", Self.number()])
    }

    /// What a passkey signs, once, within five minutes.
    func challenge() -> String { seal.write("challenge", ["\(now() + 300)", Self.number()]) }

    /// A link as it was written.
    private struct Link {
        var person: String
        var role: ConsolePeople.Role
        var round: Int
        var end: Int
        var number: String

        /// Whether it still lets in a device.
        func holds(in people: ConsolePeople, at now: Int) -> Bool {
            end > now && people.rounds[person, default: 0] == round
                && !people.devices.values.contains { $0.link == number }
        }

        var refusal: Refusal {
            Refusal(words: "this link was used or is too old; `trivet console --add \(person)` prints another")
        }
    }

    private func read(_ link: String) throws(Refusal) -> Link {
        guard let words = seal.read("link", link), words.count == 5, let role = ConsolePeople.Role(rawValue: words[1]),
            let round = Int(words[2]), let end = Int(words[3])
        else { throw Refusal(words: "this link is not one of this console's") }
        return Link(person: words[0], role: role, round: round, end: end, number: words[4])
    }

    /// Throws when a link lets in no device any more. Browsers ask before they make a passkey for it.
    func check(_ link: String) async throws(Refusal) {
        let link = try read(link)
        guard link.holds(in: await people.content, at: now()) else { throw link.refusal }
    }

    /// - Returns: a session.
    func enter(_ answer: PasskeyAnswer) async throws(Refusal) -> String {
        guard let challenge = answer.challenge(of: name) else {
            throw Refusal(words: "this passkey was asked by another page, or did not ask who you are")
        }
        if answer.link.isEmpty { try await login(answer, challenge) } else { try await join(answer, challenge) }
        return await session(of: answer.device)
    }

    private func login(_ answer: PasskeyAnswer, _ challenge: String) async throws(Refusal) {
        guard let words = seal.read("challenge", challenge), let end = words.first.flatMap({ Int($0) }), end > now()
        else {
            throw Refusal(words: "that took too long: load the page again")
        }
        guard let device = await people.content.devices[answer.device], !device.isRemoved,
            answer.isSigned(by: device.key)
        else {
            throw Refusal(words: "this passkey is not known here; a link from `trivet console --add NAME` lets it in")
        }
        let isFirst = await people.change { $0.answered.updateValue(end, forKey: words[1]) == nil }
        guard isFirst else { throw Refusal(words: "that was answered before: load the page again") }
    }

    private func join(_ answer: PasskeyAnswer, _ challenge: String) async throws(Refusal) {
        let link = try read(answer.link)
        let time = now()
        guard challenge == answer.link, answer.isKey else {
            throw Refusal(words: "this passkey was not made for this link: open the link again")
        }
        let device = ConsolePeople.Device(
            person: link.person,
            role: link.role,
            key: answer.proof,
            link: link.number,
            added: time
        )
        let isNew = await people.change { people in
            guard link.holds(in: people, at: time), people.devices[answer.device] == nil else { return false }
            people.devices[answer.device] = device
            return true
        }
        guard isNew else { throw link.refusal }
    }

    private func session(of device: String) async -> String {
        let people = await people.content
        let round = people.round(of: device, of: people.devices[device]?.person ?? "")
        return seal.write("session", [device, round, "\(now())"])
    }

    /// Nil when the session is over, or never was.
    func visitor(_ session: String) async -> ConsoleVisitor? {
        let people = await people.content
        guard let words = seal.read("session", session), words.count == 3, let device = people.devices[words[0]],
            !device.isRemoved, words[1] == people.round(of: words[0], of: device.person), let begin = Int(words[2]),
            now() - begin < Self.month
        else { return nil }
        let isOld = now() - begin > 86400
        return ConsoleVisitor(
            person: device.person,
            role: device.role,
            fresh: isOld ? await self.session(of: words[0]) : nil
        )
    }

    /// On this device, or on all of the person's.
    func leave(_ session: String, everywhere: Bool) async {
        guard let person = await visitor(session)?.person, let device = seal.read("session", session)?.first else {
            return
        }
        await people.change { $0.rounds[everywhere ? person : device, default: 0] += 1 }
    }

    private static func number() -> String { Digest.hex((0..<12).map { _ in UInt8.random(in: 0...255) }) }
}
