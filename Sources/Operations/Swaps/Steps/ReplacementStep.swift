import DataStores
import Planning
import Systems

/// Puts another volume or database in the place of one, and keeps the replaced data under a third name.
struct ReplacementStep: SwapStep {
    enum Role: Sendable {
        /// No other data changes. The store chooses the services to stop, and each gets this long to stop and to start.
        case alone(timeout: Duration)
        /// Other data changes too. The advice is for an obstacle that keeps this part from being swapped.
        case part(obstacleAdvice: String)
    }

    /// When the operator learns what the current data has and its replacement lacks.
    enum Losses: Sendable {
        case ignored
        case shownInPlan
        /// The replacement does not exist before an earlier step has prepared it.
        case confirmedLater
    }

    let store: any ReplaceableStore
    let replacement: Replacement
    private let role: Role
    private let losses: Losses
    private let text: String
    private var checked: (any DataExchange)?
    private(set) var hold: ServiceHold?

    /// - Parameter text: the step's line of the plan, in place of the store's.
    init(_ replacement: Replacement, in store: any ReplaceableStore, role: Role, losses: Losses, text: String? = nil) {
        self.store = store
        var replacement = replacement
        if case .alone = role { replacement.isAlone = true }
        self.replacement = replacement
        self.role = role
        self.losses = store.reportsLosses ? losses : .ignored
        self.text = text ?? store.plan(of: replacement)
    }

    func describe(via access: SwapAccess) async throws -> [String] {
        var lines: [String] = ["  ~ \(text)"]
        if losses == .shownInPlan, let lost = try await store.losses(of: replacement, via: access.store) {
            lines.append("  - \(lost)")
        }
        if let outage = await store.outage(of: replacement, via: access.store) { lines.append("  ! \(outage)") }
        return lines
    }

    func prepare(via access: SwapAccess) async throws {
        guard losses == .confirmedLater, let lost = try await store.losses(of: replacement, via: access.store) else {
            return
        }
        access.say("  - \(lost)")
        let refusal = "nothing was replaced; the restored data is in \(replacement.other)"
        try access.dialogue.agree("Replace it anyway?", otherwise: refusal)
    }

    mutating func check(via access: SwapAccess) async throws {
        switch role {
        case .alone(let timeout):
            let exchange = try await store.prepare(replacement, via: access.store)
            checked = exchange
            guard let pending = exchange.pending else { return }
            let services = try await access.store.services()
            hold = try ServiceHold(for: pending, among: services, timeout: timeout) { _ in exchange.users }
        case .part(let advice):
            guard let obstacle = try await store.obstacle(to: replacement, via: access.store) else { return }
            let what = "nothing was replaced, because \(replacement.other) cannot take the place of \(replacement.name)"
            throw Failure(.refused, what, words: obstacle, next: advice)
        }
    }

    func exchange(via access: SwapAccess) async -> SwapResult {
        let ready: any DataExchange
        do { ready = try await prepared(via: access) } catch { return .unchanged(after: failure(error)) }
        let before = await existingItems(via: access)
        do { return .changed(try await ready.run()) } catch {
            let cause = failure(error)
            // A request without a clear refusal may still take effect. A refused one may follow a lost success.
            guard cause.kind == .refused || cause.kind == .invalid, before != nil else { return .unknown(after: cause) }
            let after = await existingItems(via: access)
            return after == before ? .unchanged(after: cause) : .unknown(after: cause)
        }
    }

    /// A part asks its store only now, because the earlier steps may have taken hours.
    private func prepared(via access: SwapAccess) async throws -> any DataExchange {
        if let checked { return checked }
        return try await store.prepare(replacement, via: access.store)
    }

    /// Returns the items that exist under the replacement's three names, or nil if the store cannot list them.
    private func existingItems(via access: SwapAccess) async -> [BackupItem]? {
        let names: [String] = [replacement.name, replacement.other, replacement.aside]
        let all: [BackupItem]? = try? await store.existingItems(via: access.store)
        return all?.filter { names.contains($0.withoutHost.name) }
    }

    private func failure(_ error: any Error) -> Failure {
        var failure = Failure.of(error, while: "replacing \(replacement.name)")
        // The advice for a single item would bring the data to different moments.
        if case .part = role { failure.next = "run the same command again" }
        return failure
    }
}
