import Engines
import Estate
import FoundationEssentials
import Logging
import Planning
import Systems

/// Polls registries for the current digests of the estate's image tags. Requests to one registry run in sequence, so
/// wrong credentials are tried only once.
actor RegistryPoller {
    private let store: UpdateStore
    private let own: String?
    private let deadline: Duration
    /// Reads an image's metadata from a host that has the image.
    private let local: @Sendable (String) async -> ImageFacts?
    private let time: Stopwatch
    private var pauses: [String: RegistryBackoff] = [:]
    /// The reason why the last registry check failed, keyed by the name of the ``UpdateUnit``.
    private(set) var problems: [String: String] = [:]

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

    func look(at units: [UpdateUnit]) async {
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

    /// Returns whether an image is still in its registry. Any error other than "not found" counts as present.
    func has(_ image: ImageReference) async -> Bool {
        do { _ = try await with(image.server) { try await $0.digest(of: image.path, image.digest ?? "") } } catch {
            return error as? Registry.Failure != .missing
        }
        return true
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
        if let pause = pauses[server], time.now() < pause.until { return }
        let login = store.logins[server].map { String(Digest.sha256("\($0.user):\($0.password)").prefix(8)) }
        let memory = try await store.read()
        let wasRefused = login != nil && memory.refusedLogins[server] == login
        do {
            if wasRefused { throw Registry.Failure.loginRefused }
            try await with(server) { client in
                var digests: [String: String] = [:]
                for unit in units {
                    do { try await look(at: unit, memory, &digests, &client) } catch Registry.Failure.missing {
                        problems[unit.name] = RegistryBackoff(.missing, of: server, after: nil, now: .zero).words
                        try await store.change { $0.offers[unit.name] = nil }
                    }
                }
            }
            pauses[server] = nil
        } catch let failure as Registry.Failure {
            let pause = RegistryBackoff(failure, of: server, after: pauses[server], now: time.now())
            pauses[server] = pause
            for unit in units { problems[unit.name] = pause.words }
            guard !wasRefused, failure == .loginRefused || pause.isNews else { return }
            try await store.change {
                if failure == .loginRefused { $0.refusedLogins[server] = login }
                $0.tell(pause.words, next: "trivet update --check", at: Date())
            }
        }
    }

    private func look(
        at unit: UpdateUnit,
        _ memory: ImageUpdateState,
        _ digests: inout [String: String],
        _ client: inout Registry.Client
    ) async throws {
        let image = unit.lead.origin
        guard let running = image.digest else {
            return problems[unit.name] = "its image has no digest; run `trivet deploy \(unit.settings.stack)` to pin it"
        }
        var tag = image.version
        if let range = unit.range, range.allows(tag, from: tag) {
            tag = range.highest(of: try await client.tags(of: image.path), from: tag)
        }
        let name = "\(image.repository):\(tag)"
        let digest = if let known = digests[name] { known } else { try await client.digest(of: image.path, tag) }
        digests[name] = digest
        problems[unit.name] = nil
        let newest = "\(name)@\(digest)"
        guard digest != running else {
            if memory.offers[unit.name] != nil { try await store.change { $0.see(newest, for: unit, now: Date()) } }
            return
        }
        guard memory.offer(for: unit)?.image != newest else { return }
        let new = ImageFacts(try await client.config(of: image.path, digest))
        let old =
            if let facts = await local(unit.lead.image) { facts } else {
                try? ImageFacts(await client.config(of: image.path, running))
            }
        try await store.change {
            $0.see(newest, for: unit, now: Date())
            $0.offers[unit.name]?.old = old
            $0.offers[unit.name]?.new = new
        }
    }
}
