/// Who may open the console on hosts, and with which devices: the same on all of them. Pure.
package struct ConsolePeople: Sendable, Equatable, Codable {
    package enum Role: String, Sendable, Codable {
        /// Reads all pages and logs.
        case view
        /// Changes services as well.
        case operate
    }

    /// A phone, a key or a browser that keeps a passkey.
    package struct Device: Sendable, Equatable, Codable {
        package var person: String
        package var role: Role
        /// The passkey's public half, DER in base64.
        package var key: String
        /// The link that let it in, which lets in no other.
        package var link: String
        /// Seconds since 1970.
        package var added: Int
        package var isRemoved: Bool

        package init(person: String, role: Role, key: String, link: String, added: Int, isRemoved: Bool = false) {
            self.person = person
            self.role = role
            self.key = key
            self.link = link
            self.added = added
            self.isRemoved = isRemoved
        }
    }

    /// By the passkey's id.
    package var devices: [String: Device] = [:]
    /// How often each person has logged out everywhere, and each device by itself: sessions from before are over.
    package var rounds: [String: Int] = [:]
    /// Challenges that were answered, with the seconds since 1970 at which they end by themselves.
    package var answered: [String: Int] = [:]

    package init() {}

    /// Whether it can name a person, a service or a host: letters, digits, `-`, `_` and `.`.
    package static func isPlain(_ word: String) -> Bool {
        (1...128).contains(word.utf8.count) && word.first != "-"
            && word.utf8.allSatisfy { byte in
                [48...57, 65...90, 97...122].contains { $0.contains(byte) } || "-_.".utf8.contains(byte)
            }
    }

    /// Whether a person can be called so: a link has a dot behind the name.
    package static func isName(_ word: String) -> Bool { isPlain(word) && !word.contains(".") }

    /// What another host knows. Nothing that was taken away comes back by it.
    package mutating func merge(_ other: Self) {
        devices.merge(other.devices) { mine, theirs in
            var newest = mine.added >= theirs.added ? mine : theirs
            newest.isRemoved = mine.isRemoved || theirs.isRemoved
            return newest
        }
        rounds.merge(other.rounds) { max($0, $1) }
        answered.merge(other.answered) { max($0, $1) }
    }

    /// A session with an older one has to log in again, on one device or on all of somebody's.
    package func round(of device: String, of person: String) -> String {
        "\(rounds[person, default: 0])-\(rounds[device, default: 0])"
    }

    /// Links that were not used yet end as well.
    package mutating func remove(_ person: String) {
        for (id, device) in devices where device.person == person { devices[id]?.isRemoved = true }
        rounds[person, default: 0] += 1
    }
}

/// What somebody asks of a service on the console of a host, in the words of Trivet's command.
package struct ConsoleOrder: Sendable, Codable {
    package var session: String
    package var words: [String]
    /// Another host has it from a browser.
    package var isPassedOn = false

    package init(session: String, words: [String]) {
        self.session = session
        self.words = words
    }

    /// `service VERB -- NAME [VALUE]`, and the same with `update`: what concerns hosts, data or other estates is not for a browser from outside.
    package var isAllowed: Bool {
        if words.count == 4, words[0] == "update", words[2] == "--" {
            return ["--now", "skip", "back"].contains(words[1]) && ConsolePeople.isPlain(words[3])
        }
        guard (4...5).contains(words.count), words[0] == "service", words[2] == "--" else { return false }
        return ["restart", "pause", "resume", "scale", "move"].contains(words[1])
            && words.dropFirst(3).allSatisfy(ConsolePeople.isPlain)
    }
}

/// How it ended.
package struct ConsoleOutcome: Sendable, Codable {
    package var status: Int32
    package var lines: [String]

    package init(status: Int32, lines: [String]) {
        self.status = status
        self.lines = lines
    }
}

/// Whose session it is, as the agent knows it.
package struct ConsoleVisitor: Sendable, Codable {
    package var person: String
    package var role: ConsolePeople.Role
    /// A younger session in place of one that has been used for a day.
    package var fresh: String?

    package init(person: String, role: ConsolePeople.Role, fresh: String? = nil) {
        self.person = person
        self.role = role
        self.fresh = fresh
    }
}
