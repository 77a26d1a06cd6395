import Escaping

/// The users of the web console and their passkey devices. This value is replicated to all hosts.
package struct ConsoleUsers: Sendable, Equatable, Codable {
    package enum Role: String, Sendable, Codable {
        /// Can read all pages and logs.
        case view
        /// Can read everything and change services.
        case operate
        /// Can open the routes that list them, and nothing of the console without a ``StackLimit``.
        case guest
    }

    /// A phone, security key or browser that stores a passkey.
    package struct Device: Sendable, Equatable, Codable {
        package var person: String
        package var role: Role
        /// The passkey's public key, as base64-encoded DER.
        package var key: String
        /// The invitation link that registered this device. Each link works only once.
        package var link: String
        /// The registration time, in seconds since 1970.
        package var added: Int
        package var isRemoved = false

        package init(person: String, role: Role, key: String, link: String, added: Int) {
            self.person = person
            self.role = role
            self.key = key
            self.link = link
            self.added = added
        }
    }

    /// The devices that may open the console, keyed by passkey ID.
    package var devices: [String: Device] = [:]
    /// The devices of guests. They have their own key, which older agents ignore, because those cannot decode the role.
    package private(set) var guests: [String: Device]?
    /// The limits of the users who see only some stacks, by name. Their devices are stored as guests, so that an older
    /// agent, which ignores and drops this key, gives them less and never more.
    package private(set) var limits: [String: StackLimit]?
    /// A logout counter for each user and each device. Incrementing it invalidates their earlier sessions.
    package var rounds: [String: Int] = [:]
    /// The login challenges and tickets that have been used, with their expiry times in seconds since 1970.
    package var answered: [String: Int] = [:]

    /// Begins the ``Device/link`` of a limited user's device. Older agents keep it unchanged.
    package static let limitedLinkPrefix = "stacks-"

    package init() {}

    /// The devices of all roles, including removed ones.
    package var allDevices: [Device] { Array(devices.values) + Array((guests ?? [:]).values) }

    package func device(_ id: String) -> Device? { guests?[id] ?? devices[id] }

    package mutating func add(_ device: Device, id: String) {
        if device.role == .guest {
            guests = (guests ?? [:]).merging([id: device], uniquingKeysWith: Self.merged)
        } else {
            devices[id] = device
        }
    }

    /// Returns the limit under which a guest's device opens the console, or nil for any other device.
    package func limit(of device: Device) -> StackLimit? {
        device.role == .guest && device.link.hasBytePrefix(Self.limitedLinkPrefix) ? limits?[device.person] : nil
    }

    /// Whether a person has a limited device, or may still have an invitation for one.
    package func isLimited(_ person: String) -> Bool {
        limits?[person]?.round == rounds[person, default: 0]
            || allDevices.contains { $0.person == person && !$0.isRemoved && limit(of: $0) != nil }
    }

    /// Explains why an invitation would leave a person with both limited and unlimited devices, or returns nil.
    package func obstacle(toInviting person: String, withLimit: Bool) -> String? {
        let removal = "first run `trivet console --remove \(person)`"
        guard withLimit else {
            return isLimited(person)
                ? "\(person) is limited to some stacks: name them with --stack, or \(removal)" : nil
        }
        let isUnlimited: Bool = devices.values.contains { $0.person == person && !$0.isRemoved }
        return isUnlimited ? "\(person) has a device that sees all stacks: to limit \(person), \(removal)" : nil
    }

    /// Replaces the limit of all of a person's limited devices. The first limit revokes earlier invitations.
    package mutating func setLimit(_ limit: StackLimit, of person: String, now: Int) {
        if !isLimited(person) { rounds[person, default: 0] += 1 }
        var all: [String: StackLimit] = limits ?? [:]
        var new = limit
        new.revision = max(now, (all[person]?.revision ?? 0) + 1)
        new.round = rounds[person, default: 0]
        all[person] = new
        limits = all
    }

    /// Whether a word is a valid user, service or host name: letters, digits, `-`, `_` and `.`.
    package static func isPlain(_ word: String) -> Bool {
        (1...128).contains(word.utf8.count) && word.first != "-"
            && word.utf8.allSatisfy { $0.isAlphanumeric || "-_.".utf8.contains($0) }
    }

    /// Whether a word is a valid user name. Dots are not allowed, because invitation links use one as a separator.
    package static func isName(_ word: String) -> Bool { isPlain(word) && !word.contains(".") }

    /// Merges another host's copy into this one. Removed devices and ended sessions stay revoked.
    package mutating func merge(_ other: Self) {
        devices.merge(other.devices, uniquingKeysWith: Self.merged)
        if let theirs = other.guests { guests = (guests ?? [:]).merging(theirs, uniquingKeysWith: Self.merged) }
        if let theirs = other.limits { limits = (limits ?? [:]).merging(theirs, uniquingKeysWith: StackLimit.merged) }
        rounds.merge(other.rounds) { max($0, $1) }
        answered.merge(other.answered) { max($0, $1) }
    }

    private static func merged(_ mine: Device, _ theirs: Device) -> Device {
        var newest = mine.added >= theirs.added ? mine : theirs
        newest.isRemoved = mine.isRemoved || theirs.isRemoved
        return newest
    }

    /// Returns the combined logout counters of a user and a device. A session with an older value must log in again.
    package func round(of device: String, of person: String) -> String {
        "\(rounds[person, default: 0])-\(rounds[device, default: 0])"
    }

    /// Revokes a user's devices, sessions and unused invitation links.
    package mutating func remove(_ person: String) {
        for (id, device) in devices where device.person == person { devices[id]?.isRemoved = true }
        for (id, device) in guests ?? [:] where device.person == person { guests?[id]?.isRemoved = true }
        rounds[person, default: 0] += 1
    }
}

/// A request from the web console to change a service, expressed as `trivet` command-line arguments.
package struct ConsoleCommandRequest: Sendable, Codable {
    package var session: String
    package var words: [String]
    /// Whether another host received the request from the browser and forwarded it here.
    package var isPassedOn = false

    package init(session: String, words: [String]) {
        self.session = session
        self.words = words
    }

    /// Whether the console may run this command. It may change services, update them and start their jobs. A remote
    /// browser must not change hosts, data or other estates.
    package var isAllowed: Bool {
        if words.count == 4, words.starts(with: ["jobs", "--run", "--"]) { return ConsoleUsers.isPlain(words[3]) }
        if words.count == 6, words.starts(with: ["update", "--now", "--approval"]), words[4] == "--" {
            return ConsoleUsers.isPlain(words[3]) && ConsoleUsers.isPlain(words[5])
        }
        if words.count == 4, words[0] == "rollback", words[2] == "--" {
            let isNumber: Bool = words[1].utf8.starts(with: "--to=".utf8) && UInt(words[1].dropFirst(5)) != nil
            return isNumber && ConsoleUsers.isPlain(words[3])
        }
        if words.count == 4, words[0] == "update", words[2] == "--" {
            return ["--now", "skip", "back"].contains(words[1]) && ConsoleUsers.isPlain(words[3])
        }
        guard (4...5).contains(words.count), words[0] == "service", words[2] == "--" else { return false }
        return ["restart", "pause", "resume", "scale", "move"].contains(words[1])
            && words.dropFirst(3).allSatisfy(ConsoleUsers.isPlain)
    }
}

/// The exit status and output of a command run from the web console.
package struct ConsoleOutcome: Sendable, Codable {
    package var status: Int32
    package var lines: [String]

    package init(status: Int32, lines: [String]) {
        self.status = status
        self.lines = lines
    }
}

/// The user whom the agent has authenticated for a console session.
package struct ConsoleVisitor: Sendable, Codable {
    package var person: String
    package var role: ConsoleUsers.Role

    package init(person: String, role: ConsoleUsers.Role) {
        self.person = person
        self.role = role
    }
}
