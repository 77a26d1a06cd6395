import Engines
import Estate
import FoundationEssentials
import Logging
import Planning
import Systems
import Timeouts

/// Polls registries for the current digests of the estate's image tags. Requests to one registry run in sequence, so
/// wrong credentials are tried only once.
actor RegistryPoller {
    /// The result of listing a repository's tags.
    private struct TagListing {
        var at: Duration
        var tags: NewerTags?
        var problem: String?
    }

    /// The interval at which the tags of polled images are listed. A list expires after twice that time.
    static let tagInterval = Duration.seconds(6 * 3600)
    /// A registry counts as unreachable if this many images fail at the start of a round.
    private static let failureLimit = 3
    private static let cacheLimit = 500
    /// How long a requested check vouches for an image that is not polled.
    private static let checkValidity = Duration.seconds(3600)

    private let store: UpdateStore
    private let own: String?
    private let deadline: Duration
    /// Reads an image's metadata from a host that has the image.
    private let local: @Sendable (String) async -> ImageFacts?
    private let time: Stopwatch
    private var pauses: [String: RegistryBackoff] = [:]
    /// The images that have been read, by server and digest.
    private var builds: [String: [String: ImageBuildInfo]] = [:]
    /// The reason why the last registry check failed, keyed by the name of the ``UpdateUnit``.
    private(set) var problems: [String: String] = [:]
    /// The time of the last successful check, with the same keys.
    private var checks: [String: Duration] = [:]
    /// The last list of tags, with the same keys.
    private var listings: [String: TagListing] = [:]
    /// The reason why a registry was not asked for its tags, by server.
    private var tagObstacles: [String: String] = [:]
    /// The logins that were rejected for a list of tags, by server. They may still be good for checking digests.
    private var refusedTagLogins: [String: String] = [:]

    init(
        store: UpdateStore,
        own: String?,
        deadline: Duration = .seconds(15),
        time: Stopwatch = Stopwatch(),
        local: @escaping @Sendable (String) async -> ImageFacts?
    ) {
        self.store = store
        self.own = own
        self.deadline = deadline
        self.time = time
        self.local = local
    }

    /// - Parameter age: skips the images that have been checked within this time.
    func look(at all: [UpdateUnit], olderThan age: Duration = .zero) async {
        let units = all.filter { $0.settings.policy != .token && isDue($0, last: checks[$0.name], age: age) }
        await withDiscardingTaskGroup { group in
            for (server, units) in Dictionary(grouping: units, by: \.lead.origin.server) {
                group.addTask {
                    await Logger.agent.attempt("checking \(server) for new images") {
                        try await self.look(at: units, on: server)
                    }
                }
            }
        }
    }

    /// Returns the reason why it is unknown whether a unit's image is the newest, or nil if it is known.
    func problem(of unit: UpdateUnit) -> String? {
        if unit.isFixed { return "the service has `update: off`, or a digest in its `image`" }
        if let problem = problems[unit.name] { return problem }
        let isChecked: Bool = checks[unit.name].map { time.now() - $0 < Self.checkValidity } ?? false
        return (unit.settings.policy != .off || isChecked) ? nil : "not checked; run `trivet update`"
    }

    /// Lists the tags of each image that has a version number. A list of tags does not count as a pull.
    ///
    /// - Parameter age: skips the images whose tags have been listed within this time. Zero also retries the logins
    ///   that were rejected for a list.
    func listTags(of all: [UpdateUnit], olderThan age: Duration) async {
        if age == .zero { refusedTagLogins = [:] }
        let units = all.filter { (unit: UpdateUnit) -> Bool in
            let image: ImageReference = unit.lead.origin
            guard NewerTags.canExist(for: image) else { return false }
            guard let last = listings[unit.name] else { return true }
            let hasMoved: Bool = last.tags != nil && last.tags?.after(image) == nil
            return hasMoved || isDue(unit, last: last.at, age: age)
        }
        await withDiscardingTaskGroup { group in
            for (server, units) in Dictionary(grouping: units, by: \.lead.origin.server) {
                group.addTask { await self.listTags(of: units, on: server) }
            }
        }
    }

    /// Adds a unit's newer tags to its status, or the reason why they are unknown.
    func addingTags(of unit: UpdateUnit, to plain: UpdateStatus) -> UpdateStatus {
        let image: ImageReference = unit.lead.origin
        guard NewerTags.canExist(for: image) else { return plain }
        var status = plain
        let listing: TagListing? = listings[unit.name]
        let isFresh: Bool = listing.map { time.now() - $0.at < Self.tagInterval * 2 } ?? false
        if let newer = listing?.tags?.after(image), isFresh || !newer.isEmpty {
            status.note(newerTags: newer)
        } else {
            let problem: String? = tagObstacles[image.server] ?? listing?.problem
            // The digest of a fixed image is never checked, so its tags alone decide its state.
            if unit.isFixed, problem != nil, status.state == .unknown { status.state = .current }
            status.note(tagProblem: problem ?? "newer tags have not been looked for; run `trivet update`")
        }
        return status
    }

    /// The estate's own registry has no rate limit, so its images are always due.
    private func isDue(_ unit: UpdateUnit, last: Duration?, age: Duration) -> Bool {
        guard let last, unit.lead.origin.server != own else { return true }
        return time.now() - last >= age
    }

    private func loginDigest(of server: String) -> String? {
        store.logins[server].map { String(Digest.sha256("\($0.user):\($0.password)").prefix(8)) }
    }

    /// Returns the reason why a registry must not be asked now, or nil if it may be.
    private func obstacle(toAsking server: String) async -> String? {
        if let pause = pauses[server], time.now() < pause.until { return pause.words }
        guard let login = loginDigest(of: server) else { return nil }
        let memory: ImageUpdateState? = try? await store.read()
        guard memory?.refusedLogins[server] == login || refusedTagLogins[server] == login else { return nil }
        return RegistryBackoff(.loginRefused, of: server, after: nil, now: .zero).words
    }

    /// Stops asking a registry that rejects the login, limits requests or keeps failing.
    private func listTags(of units: [UpdateUnit], on server: String) async {
        let reason: String? = await obstacle(toAsking: server)
        tagObstacles[server] = reason.map { "its tags cannot be listed: \($0)" }
        guard reason == nil else { return }
        var failures = 0
        var problem: String?
        for unit in units {
            let image: ImageReference = unit.lead.origin
            var tags: NewerTags?
            if failures < Self.failureLimit {
                do {
                    let listed: [String] = try await with(server) { try await $0.tags(of: image.path) }
                    tags = NewerTags(than: image, among: listed)
                    failures = 0
                } catch {
                    let failure: Registry.Failure = (error as? Registry.Failure) ?? .unreachable("\(error)")
                    let cause: String = RegistryBackoff(failure, of: server, after: nil, now: .zero).words
                    problem = "its tags cannot be listed: \(cause)"
                    if failure == .loginRefused { refusedTagLogins[server] = loginDigest(of: server) }
                    switch failure {
                    case .missing: break
                    case .unreachable: failures += 1
                    case .loginRefused, .limited: failures = Self.failureLimit
                    }
                }
            }
            listings[unit.name] = TagListing(at: time.now(), tags: tags, problem: tags == nil ? problem : nil)
        }
    }

    /// Returns whether an image is still in its registry. Any error other than "not found" counts as present.
    func has(_ image: ImageReference) async -> Bool {
        do { _ = try await with(image.server) { try await $0.digest(of: image.path, image.digest ?? "") } } catch {
            return error as? Registry.Failure != .missing
        }
        return true
    }

    /// Looks up a release's image. Unlike a regular check, it does not pause after a failure.
    func resolve(_ image: ReleaseImage) async throws -> (image: String, facts: ImageFacts) {
        try await with(image.named.server) { client in
            var search = ImageSearch(
                client: client,
                memory: ImageUpdateState(),
                time: time,
                isEstateRegistry: image.named.server == own,
                builds: [:]
            )
            guard let digest = try await search.resolve(image.named.path, image.reference) else {
                throw Registry.Failure.missing
            }
            let pinned = image.named.pinned(to: digest)
            return (pinned, try await search.build(of: ImageReference(pinned)).facts)
        }
    }

    private func with<Value>(_ server: String, _ body: (inout Registry.Client) async throws -> Value) async throws
        -> Value
    {
        try await Registry.Client.with(
            server,
            login: store.logins[server],
            isPrivate: server == own,
            deadline: deadline,
            body
        )
    }

    private func look(at units: [UpdateUnit], on server: String) async throws {
        if let pause = pauses[server], time.now() < pause.until {
            for unit in units { problems[unit.name] = pause.words }
            return
        }
        let login: String? = loginDigest(of: server)
        let memory = try await store.read()
        let wasRefused = login != nil && memory.refusedLogins[server] == login
        do {
            if wasRefused { throw Registry.Failure.loginRefused }
            try await with(server) { client in
                try await look(at: units, on: server, memory, client)
            }
            pauses[server] = nil
        } catch let failure as Registry.Failure {
            let pause = RegistryBackoff(failure, of: server, after: pauses[server], now: time.now())
            pauses[server] = pause
            for unit in units { problems[unit.name] = pause.words }
            guard !wasRefused, failure == .loginRefused || pause.isNews else { return }
            try await store.change {
                if failure == .loginRefused { $0.refusedLogins[server] = login }
                $0.tell(pause.words, next: "trivet update --check", at: TaskClock.date)
            }
        }
    }

    /// Checks each image. The failure of a single image does not end the round.
    private func look(at units: [UpdateUnit], on server: String, _ memory: ImageUpdateState, _ client: Registry.Client)
        async throws
    {
        var search = ImageSearch(
            client: client,
            memory: memory,
            time: time,
            isEstateRegistry: server == own,
            builds: builds[server] ?? [:]
        )
        search.client.sleep = time.sleep
        defer { builds[server] = search.builds.count > Self.cacheLimit ? nil : search.builds }
        var failures = 0
        for (index, unit) in units.enumerated() {
            do {
                try await look(at: unit, &search)
            } catch Registry.Failure.missing {
                let elsewhere = RegistryBackoff(.missing, of: server, after: nil, now: .zero).words
                problems[unit.name] =
                    server == own ? "the estate's registry does not have the image; see `trivet image list`" : elsewhere
                try await store.change { $0.offers[unit.name] = nil }
            } catch Registry.Failure.unreachable(let cause) {
                failures += 1
                let haveAllFailed = failures > index
                if haveAllFailed, failures == min(units.count, Self.failureLimit) {
                    throw Registry.Failure.unreachable(cause)
                }
                problems[unit.name] = "the image cannot be checked at \(server): \(cause)"
            }
        }
    }

    private func look(at unit: UpdateUnit, _ search: inout ImageSearch) async throws {
        let running = unit.lead.origin
        guard running.digest != nil else {
            return problems[unit.name] = "its image has no digest; run `trivet deploy \(unit.settings.stack)` to pin it"
        }
        let image = try await search.image(for: unit, now: TaskClock.date)
        problems[unit.name] = nil
        checks[unit.name] = time.now()
        guard image != unit.image else {
            if search.memory.offers[unit.name] != nil { try await store.change { $0.offers[unit.name] = nil } }
            return
        }
        guard search.memory.offer(for: unit)?.image != image else { return }
        let new = try await search.build(of: ImageReference(image)).facts
        var facts = await local(unit.lead.image)
        if facts == nil { facts = try? await search.build(of: running).facts }
        let old = facts
        try await store.change {
            $0.see(image, for: unit, now: TaskClock.date)
            $0.offers[unit.name]?.old = old
            $0.offers[unit.name]?.new = new
        }
    }
}
