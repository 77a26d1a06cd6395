import Estate
package import FoundationEssentials

/// All that is known of updates. The Swarm keeps it, so it outlives any host. Its dictionaries have a unit's name as their key.
package struct UpdateMemory: Sendable, Equatable, Codable {
    /// An image that is newer than the one that runs.
    package struct Offer: Sendable, Equatable, Codable {
        package var from: String
        package var image: String
        /// When it was first seen.
        package var since: Date
        package var old: ImageFacts?
        package var new: ImageFacts?
        /// Somebody wants it now.
        package var isAsked = false
        package var isTold = false
        /// It failed once, while something else was wrong too.
        package var wasTried = false
        /// Why it could not be begun, and when.
        package var problem: String?
        package var problemAt: Date?

        package var link: String? { new?.link(from: old) }

        /// Such as `3.2.1 → 3.2.4`.
        package var change: String {
            let before = ImageReference(from)
            let after = ImageReference(image)
            if before.version != after.version { return "\(before.version) → \(after.version)" }
            if let old = old?.version, let new = new?.version, old != new { return "\(old) → \(new)" }
            return "\(after.version) → build \((new?.revision ?? String(after.digest?.dropFirst(7) ?? "")).prefix(7))"
        }
    }

    package struct Refusal: Sendable, Equatable, Codable {
        package var stack: String
        package var digest: String
        package var reason: String
        /// When it failed; nil where somebody skipped it.
        package var failed: Date?
    }

    package enum Topic: Sendable, Equatable, Codable {
        case offered(unit: String)
        case updated(unit: String)
    }

    /// A line of a message that is yet to be sent.
    package struct Notice: Sendable, Equatable, Codable {
        package var text: String
        package var next: String
        package var at: Date
        /// It does not wait for the morning.
        package var isUrgent = false
        /// A newer notice with the same topic replaces this one.
        package var topic: Topic?
    }

    package var offers: [String: Offer] = [:]
    /// The last of each unit.
    package var runs: [String: UpdateRun] = [:]
    package var refusals: [Refusal] = []
    package var notices: [Notice] = []
    /// By registry, a hash of the login that it refused.
    package var refusedLogins: [String: String] = [:]
    /// By service, when a task of it last moved for balance.
    package var moved: [String: Date] = [:]

    package init() {}

    package var active: [String: UpdateRun] { runs.filter { $0.value.phase != .over } }

    /// The images that somebody may want to go back to.
    package var kept: [String] { runs.values.flatMap { [$0.before, $0.image] } }

    package func offer(for unit: UpdateUnit) -> Offer? {
        offers[unit.name].flatMap { $0.from == unit.image ? $0 : nil }
    }

    package func refusal(of image: String, in stack: String) -> Refusal? {
        let digest = ImageReference(image).digest
        return refusals.first { $0.stack == stack && $0.digest == digest }
    }

    /// Takes in what a registry has for the unit now. Another digest starts the waiting time again, and one that was withdrawn is dropped.
    package mutating func see(_ image: String, for unit: UpdateUnit, now: Date) {
        guard ImageReference(image).digest != ImageReference(unit.image).digest else { return offers[unit.name] = nil }
        guard offer(for: unit)?.image != image else { return }
        offers[unit.name] = Offer(from: unit.image, image: image, since: now)
    }

    package mutating func refuse(_ image: String, in stack: String, because reason: String, failed: Date? = nil) {
        guard refusal(of: image, in: stack) == nil, let digest = ImageReference(image).digest else { return }
        refusals.append(Refusal(stack: stack, digest: digest, reason: String(reason.prefix(200)), failed: failed))
        // A config holds 500 kB. A digest that a tag still leads to is never forgotten.
        let offered = Set(offers.values.map { ImageReference($0.image).digest })
        if refusals.count > 300, let old = refusals.firstIndex(where: { !offered.contains($0.digest) }) {
            refusals.remove(at: old)
        }
    }

    package mutating func tell(_ text: String, next: String, at now: Date, isUrgent: Bool = false, topic: Topic? = nil)
    {
        if let topic { notices.removeAll { $0.topic == topic } }
        notices = notices.suffix(59) + [Notice(text: text, next: next, at: now, isUrgent: isUrgent, topic: topic)]
    }

    /// The notices to send now: those of the day before go together at 07:00.
    ///
    /// - Parameter zone: seconds east of Greenwich.
    package func due(now: Date, zone: Int) -> [Notice] {
        let day = { (time: Date) in ((time.timeIntervalSince1970 + Double(zone - 7 * 3600)) / 86_400).rounded(.down) }
        return notices.filter { $0.isUrgent || day($0.at) != day(now) }
    }

    /// A clock that jumps makes no image older, and none wait for a day that is far away.
    package mutating func shift(by jump: Double, now: Date) {
        for (name, offer) in offers { offers[name]?.since = min(now, offer.since + jump) }
    }

    /// Forgets the services that are gone.
    package mutating func keep(_ services: Set<String>) {
        offers = offers.filter { services.contains($0.key) }
        runs = runs.filter { services.contains($0.key) || $0.value.phase != .over }
        moved = moved.filter { services.contains($0.key) }
    }
}
