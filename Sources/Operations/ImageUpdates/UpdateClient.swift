import AgentAPI
import Estate
import Planning
import Platform
package import Systems
import Workspace

/// Sends image update and rebalancing requests to the agent on the Swarm leader.
package struct UpdateClient: Workflow {
    package let context: OperationContext
    let hosts: any HostAccess

    package static func with<Value: Sendable>(
        _ context: OperationContext,
        _ body: @Sendable (UpdateClient) async throws -> Value
    )
        async throws -> Value
    {
        try await context.connections.withAll(try context.workspace.draft().hosts) {
            try await body(UpdateClient(context: context, hosts: $0.reconnecting))
        }
    }

    func ask<Value: Decodable>(_ route: AgentRoute<NoContent, Value>, within seconds: Double = 30) async throws -> Value
    {
        try await ask(route, NoContent(), within: seconds)
    }

    @discardableResult
    func ask<Body: Encodable, Value: Decodable>(
        _ route: AgentRoute<Body, Value>,
        _ body: Body,
        within seconds: Double = 30
    ) async throws -> Value {
        let responses = await hosts.each {
            try await hosts.ask(StatusAPI.host, of: [$0], within: 5)
        }
        guard let leader = responses.byHost.first(where: { $0.value.swarm?.leader == true })?.key else {
            throw (responses.failures + hosts.failures).first
                ?? Failure(.unreachable, "the Swarm has no leader", next: "trivet status")
        }
        return try await hosts.ask(route, body, of: [leader], within: seconds)
    }

    /// Returns the image update status of the matching stacks or services.
    ///
    /// - Parameters:
    ///   - name: a stack or service name, or nil for all.
    ///   - checks: whether to check the registries for new images first.
    package func units(_ name: String?, checks: Bool = false) async throws -> [UpdateStatus] {
        let check = ImageUpdatesAPI.check.query("name", name)
        let all: [UpdateStatus] = try await checks ? ask(check, within: 300) : ask(ImageUpdatesAPI.list)
        return try select(name, from: all)
    }

    /// Asks the registries for newer versions of the matching images, including those that cannot be updated.
    ///
    /// - Parameter acceptsRecent: whether the agent may skip the images that it has checked recently.
    package func survey(_ name: String?, acceptsRecent: Bool) async throws -> [UpdateStatus] {
        let check = ImageUpdatesAPI.check.query("name", name).query("fixed", true).query("recent", acceptsRecent)
        let all: [UpdateStatus] = try await ask(check, within: 300)
        return try select(name, from: all)
    }

    private func select(_ name: String?, from all: [UpdateStatus]) throws -> [UpdateStatus] {
        guard let name else { return all }
        let found = all.filter { $0.stack == name || $0.services.contains(name) }
        guard found.isEmpty else { return found }
        throw Failure.unknown(
            "there is no image to update in",
            [name],
            among: all.flatMap { [$0.stack] + $0.services },
            listing: "remove its `update: off` or the digest in its `image`, if any, then run `trivet apply`"
        )
    }

    /// Returns the one update entry of a stack or service that matches the predicate. Throws if none or several match.
    func unit(_ name: String, otherwise lack: String, where isMeant: (UpdateStatus) -> Bool) async throws
        -> UpdateStatus
    {
        let found = try await units(name).filter(isMeant)
        guard let unit = found.first else {
            throw Failure(.refused, "\(name) has \(lack)", next: "trivet update \(name) --check")
        }
        guard found.count == 1 else {
            throw Failure(
                .invalid,
                "\(name) has several images",
                next: "choose one of \(found.map(\.name).joined(separator: ", "))"
            )
        }
        return unit
    }

    func submit(_ verb: ImageUpdateRequest.Verb, _ unit: String, image: String) async throws {
        try await ask(
            ImageUpdatesAPI.request,
            ImageUpdateRequest(verb, unit: unit, image: image, who: dialogue.operatorName)
        )
    }

    /// Waits until the update has finished, even if the Swarm leader changes meanwhile.
    func follow(_ name: String) async throws -> UpdateStatus {
        try await time.poll(within: .seconds(3600), every: .seconds(1), telling: { say("  \($0)") }) {
            do {
                guard let unit = try await units(name).first else { return .waiting(nil) }
                return unit.state == .updating || unit.state == .waiting && unit.new?.isAsked == true
                    ? .waiting(unit.reason, isMoving: unit.state == .updating) : .done(unit)
            } catch let failure as Failure where failure.kind != .invalid { return .waiting(failure.what) }
        } late: {
            throw Failure(.timeout, "the update of \(name) is still in progress: \($0)", next: "trivet update \(name)")
        }
    }

    func rollBackImage(_ unit: String, from last: UpdateStatus.Last) async throws {
        try await submit(.back, unit, image: last.to)
        guard let now = try await follow(unit).last, now.isStranded else { return }
        throw Failure(.failed, "\(unit): \(now.outcome ?? "")", next: now.advice(for: unit))
    }
}
