import AgentAPI
import EngineTypes
import Estate
import Hosts
import Planning
import Platform
package import Systems
import Workspace

/// All that people can name when they ask about services and containers, as one host tells of it.
package struct Inventory: Sendable {
    var hosts: [String]
    /// Empty where no manager of the Swarm answers.
    var services: [ServiceStatus]
    package var containers: [ContainerStatus]
    /// Host name → why it did not answer.
    package var missing: [String: String] = [:]

    /// Asks for all at once.
    static func read(_ hosts: [Host], _ session: OpenHost) async throws -> Inventory {
        async let services = session.get(SwarmAPI.services)
        async let found = session.get(SwarmAPI.estateContainers)
        let containers = try await found
        let known = try? await services
        var inventory = Inventory(
            hosts: hosts.map(\.name),
            services: known ?? [],
            containers: containers.containers,
            missing: containers.missing
        )
        if known == nil { inventory.missing["the Swarm"] = "its managers do not say which services there are" }
        return inventory
    }

    /// Whether its host sees too few others to know better than they.
    var isCutOff: Bool { hosts.count { missing[$0] != nil } * 2 > hosts.count }

    /// - Throws: the one ``Failure`` with all names that nothing has.
    package func check(_ names: [String]) throws {
        let unknown = names.filter { name in
            !hosts.contains(name) && services(named: name).isEmpty && !containers.contains { $0.matches(name) }
        }
        // A silent host may run what is asked for.
        guard !unknown.isEmpty, missing.isEmpty else { return }
        let all = Set(services.flatMap { [$0.stack, $0.name] } + hosts + containers.map(\.shortName)).filter {
            !$0.isEmpty
        }
        let meant = unknown.compactMap { Spelling.nearest(to: $0, among: all.sorted()) }
        let guess = meant.isEmpty ? "" : "did you mean \(meant.map { "`\($0)`" }.joined(separator: ", "))? Else "
        throw Failure(
            .invalid,
            "there is no stack, service, host or container \(unknown.joined(separator: ", "))",
            next: "\(guess)`trivet ps --all`; services: \(services.map(\.name).joined(separator: ", "))"
        )
    }

    /// A service by its full name, all of a stack, each that has the name in its stack, or that of a replica such as `site_web.1`.
    func services(named name: String) -> [ServiceStatus] {
        guard !name.isEmpty else { return [] }
        let ways: [(ServiceStatus) -> Bool] = [
            { $0.name == name }, { $0.stack == name }, { $0.service == name }, { has($0, replica: name) },
        ]
        for way in ways {
            let found = services.filter(way)
            if !found.isEmpty { return found }
        }
        return []
    }

    /// One that never started has no container.
    private func has(_ service: ServiceStatus, replica name: String) -> Bool {
        guard name.hasPrefix("\(service.name)."), let slot = Int(name.dropFirst(service.name.count + 1)) else {
            return false
        }
        return (1...max(1, service.desired)).contains(slot) || containers.contains { $0.shortName == name }
    }

    /// The logs that somebody means by these names, each once.
    func logs(of names: [String]) -> [LogTarget] {
        let all = names.flatMap { logs(of: $0) }
        let whole = Set(all.filter(\.isWhole).map(\.query))
        return all.reduce(into: []) { targets, target in
            if target.isWhole || !whole.contains(target.query), !targets.contains(target) { targets.append(target) }
        }
    }

    private func logs(of name: String) -> [LogTarget] {
        let named = services(named: name)
        guard named.isEmpty else {
            return named.map { .service($0.name, source: name.hasPrefix("\($0.name).") ? name : nil) }
        }
        return containers.filter { $0.matches(name) }.map { container in
            // Tasks that ended on a host count too, and those to come.
            let isOfService = container.host == name && services.contains { $0.name == container.owner }
            return isOfService ? .service(container.owner, host: name) : .container(container.id)
        }
    }

    /// Of the services that somebody names, or of all, those that are not as they should be.
    package func troubles(of names: [String]) -> [ServiceStatus] {
        let named = names.isEmpty ? services : names.flatMap(services(named:))
        return services.filter { $0.trouble != nil && named.contains($0) }
    }
}

extension EstateClient {
    /// Asks one host what there is, and then on over the same session: half a log from one host is not continued by another.
    package func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Inventory, OpenHost) async throws -> Value
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        func attempt(takesAny: Bool) async throws -> Result<Value, any Error> {
            try await withAny(fallback: true) { session in
                let inventory = try await Inventory.read(hosts, session)
                guard takesAny || !inventory.isCutOff else {
                    throw Failure(.unreachable, "the host sees too few others", host: session.name)
                }
                return await Result.of { try await body(inventory, session) }
            }
        }
        let outcome: Result<Value, any Error>
        do {
            outcome = try await attempt(takesAny: false)
        } catch let failure as Failure where failure.kind == .unreachable && hosts.count > 1 {
            outcome = try await attempt(takesAny: true)
        }
        return try outcome.get()
    }
}

extension [ServiceStatus] {
    /// Says what is wrong with each.
    ///
    /// - Parameter isEmpty: whether there was nothing else to show: then it is a failure that tasks do not start.
    package func explain(isEmpty: Bool, to dialogue: any Dialogue) throws {
        let failures = isEmpty ? compactMap(\.failure) : []
        if let failure = failures.first, failures.count == 1 { throw failure }
        guard failures.isEmpty else { throw Failures(all: failures) }
        for service in self { if let trouble = service.trouble { dialogue.say(trouble) } }
    }
}

extension ServiceStatus {
    /// Why nothing of it runs, or why it is not as it should be; nil when all is well.
    var trouble: String? {
        if let hold { return "\(name) is stopped for \(hold.reason); `\(hold.command)` finishes it" }
        if paused != nil { return "\(name) is paused; `trivet service resume \(name)` starts it" }
        if desired == 0 { return "\(name) is scaled to 0" }
        let reason = problem.map { ": \($0)" }
        if running == 0 { return "no container of \(name) runs\(reason ?? ": its tasks are starting")" }
        if running < desired { return "\(running) of \(desired) tasks of \(name) run\(reason ?? "")" }
        if isUpdating { return reason.map { "the update of \(name) does not get on\($0)" } }
        return updateFailed ? reason.map { "the last update of \(name) failed\($0)" } : nil
    }

    /// That none of its tasks can start.
    var failure: Failure? {
        guard paused == nil, desired > 0, running == 0, let problem else { return nil }
        return Failure(
            .failed,
            "no container of \(name) runs",
            words: problem,
            next: stack.isEmpty ? "fix it: `docker service ps \(name)`" : "fix it, then `trivet deploy \(stack)`"
        )
    }
}

extension Inventory {
    /// The first running container of a name.
    package func container(toRunIn name: String) throws -> ContainerStatus {
        try check([name])
        if hosts.contains(name), services(named: name).isEmpty {
            throw Failure(.invalid, "\(name) is a host, not a container", next: "trivet host shell \(name)")
        }
        let running = containers.filter { $0.state == .running && $0.matches(name) }
        guard let container = running.min(by: { $0.name < $1.name }) else {
            throw Failure(
                .invalid,
                "no running container is called \(name)",
                words: troubles(of: [name]).compactMap(\.trouble).joined(separator: "\n"),
                next: "trivet ps \(name) --all"
            )
        }
        return container
    }
}
