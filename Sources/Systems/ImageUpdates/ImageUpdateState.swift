import Estate
package import FoundationEssentials

/// The persistent state of image updates. It is stored in the Swarm, so it survives the loss of any host. `offers` and
/// `runs` are keyed by the name of the ``UpdateUnit``.
package struct ImageUpdateState: Sendable, Equatable, Codable {
    /// An image that is newer than the one that runs.
    package struct Offer: Sendable, Equatable, Codable {
        package var from: String
        package var image: String
        /// The time at which the new image was first seen in its registry.
        package var since: Date
        package var old: ImageFacts?
        package var new: ImageFacts?
        /// Whether the operator has requested this update with `trivet update apply`.
        package var isAsked = false
        /// The operator or token that has asked for the image.
        package var askedBy: String?
        package var isTold = false
        /// Whether the update has already failed once, possibly because of an unrelated problem.
        package var wasTried = false
        /// The reason why the update could not start.
        package var problem: String?
        package var problemAt: Date?
        /// Whether this image took the place of another one that was still waiting.
        var isReplacement: Bool?
        /// The number of the ``TokenRelease`` that has asked for this image.
        package var release: Int?
        /// The rehearsal of the update on a copy, once it has begun.
        package var trial: UpdateTrial?

        package var link: String? { new?.link(from: old) }

        /// The version change for display, such as `3.2.1 → 3.2.4`.
        package var change: String {
            let before = ImageReference(from)
            let after = ImageReference(image)
            if before.version != after.version { return "\(before.version) → \(after.version)" }
            let isImageVersion = old?.component == nil && new?.component == nil
            if isImageVersion, let old = old?.version, let new = new?.version, old != new { return "\(old) → \(new)" }
            return "\(after.version) → build \((new?.revision ?? String(after.digest?.dropFirst(7) ?? "")).prefix(7))"
        }
    }

    package struct Refusal: Sendable, Equatable, Codable {
        package var stack: String
        package var digest: String
        package var reason: String
        /// The time at which the image failed, or nil if the operator rejected it.
        package var failed: Date?
        /// Whether the operator skipped the image, which lets a lower tag be offered.
        package var isSkipped: Bool?
    }

    package enum Topic: Sendable, Equatable, Codable {
        case offered(unit: String)
        case updated(unit: String)
    }

    /// One line of a pending notification.
    package struct Notice: Sendable, Equatable, Codable {
        package var text: String
        package var next: String
        package var at: Date
        /// Whether to send the notice immediately instead of in the morning summary.
        package var isUrgent = false
        /// A newer notice with the same topic replaces this one.
        package var topic: Topic?
    }

    package var offers: [String: Offer] = [:]
    /// The most recent update of each ``UpdateUnit``.
    package var runs: [String: UpdateRun] = [:]
    package var refusals: [Refusal] = []
    package var notices: [Notice] = []
    /// A hash of the credentials that each registry has rejected, keyed by server.
    package var refusedLogins: [String: String] = [:]
    /// The time at which rebalancing last moved each service.
    package var moved: [String: Date] = [:]
    package var tokens: [DeployToken]?
    /// The unfinished and the latest releases, oldest first.
    package var releases: [TokenRelease]?

    package init() {}

    package var active: [String: UpdateRun] { runs.filter { $0.value.phase != .over } }

    /// The images that must be kept for a possible rollback.
    package var kept: [String] { runs.values.flatMap { [$0.before, $0.image] } }

    package func offer(for unit: UpdateUnit) -> Offer? {
        offers[unit.name].flatMap { ($0.from == unit.image && !unit.isFixed) ? $0 : nil }
    }

    package func refusal(of image: String, in stack: String) -> Refusal? {
        let digest = ImageReference(image).digest
        return refusals.first { $0.stack == stack && $0.digest == digest }
    }

    /// Records the newest image in the registry. A new digest restarts the waiting period, and a withdrawn image is
    /// dropped.
    package mutating func see(_ image: String, for unit: UpdateUnit, now: Date) {
        guard ImageReference(image).digest != ImageReference(unit.image).digest else { return offers[unit.name] = nil }
        guard offer(for: unit)?.image != image else { return }
        var next = Offer(from: unit.image, image: image, since: now)
        if waitingOffer(for: unit) != nil { next.isReplacement = true }
        offers[unit.name] = next
    }

    /// Returns the waiting image if a newer one must not replace it. The first replacement is allowed, because it may
    /// correct a bad release. Further ones would keep an image that is rebuilt daily waiting forever.
    package func heldOffer(for unit: UpdateUnit, now: Date) -> Offer? {
        let wait = UpdateChoice.wait(for: unit)
        guard unit.settings.policy == .auto, wait > 0, let waiting = waitingOffer(for: unit),
            waiting.isReplacement == true
        else { return nil }
        return now.timeIntervalSince(waiting.since) < wait + UpdateChoice.Timeouts.heldOffer ? waiting : nil
    }

    private func waitingOffer(for unit: UpdateUnit) -> Offer? {
        guard let found = offer(for: unit), refusal(of: found.image, in: unit.settings.stack) == nil else { return nil }
        return found
    }

    package mutating func refuse(_ image: String, in stack: String, because reason: String, failed: Date? = nil) {
        guard refusal(of: image, in: stack) == nil, let digest = ImageReference(image).digest else { return }
        refusals.append(Refusal(stack: stack, digest: digest, reason: String(reason.prefix(200)), failed: failed))
        // Trim the list to fit a Swarm config of 500 kB, but keep every digest that a tag still points to.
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

    /// Returns the notices to send now. Those that are not urgent are collected and sent at 07:00.
    ///
    /// - Parameter zone: the local UTC offset, in seconds.
    package func due(now: Date, zone: Int) -> [Notice] {
        let day = { (time: Date) in ((time.timeIntervalSince1970 + Double(zone - 7 * 3600)) / 86_400).rounded(.down) }
        return notices.filter { $0.isUrgent || day($0.at) != day(now) }
    }

    /// Compensates for a jump of the wall clock, so that it neither shortens nor extends the waiting period of new
    /// images.
    package mutating func shift(by jump: Double, now: Date) {
        for (name, offer) in offers { offers[name]?.since = min(now, offer.since + jump) }
    }

    /// Drops the records of all services that are not in `services`.
    package mutating func keep(_ services: Set<String>) {
        offers = offers.filter { services.contains($0.key) }
        runs = runs.filter { services.contains($0.key) || $0.value.phase != .over }
        moved = moved.filter { services.contains($0.key) }
    }
}
