import AgentAPI
import EngineTypes
import Estate
import Hosts
import Planning
import Platform
package import Systems
import Workspace

/// The hosts, services and containers that command arguments can refer to, as reported by one host.
package struct Inventory: Sendable {
    var hosts: [String]
    /// The Swarm's services. The list is empty if no manager responds.
    var services: [ServiceStatus]
    package var containers: [ContainerStatus]
    /// The error of each unresponsive host, by host name.
    package var missing: [String: String] = [:]

    /// Fetches the services and containers in parallel.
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
        if known == nil { inventory.missing["the Swarm"] = "its managers did not return the list of services" }
        return inventory
    }

    /// Whether the reporting host cannot reach a majority of the hosts, so that another host may know more.
    var isCutOff: Bool { hosts.count { missing[$0] != nil } * 2 > hosts.count }

    /// Checks that each name is a stack, service, host or container, and throws one ``Failure`` that lists all unknown
    /// names.
    package func check(_ names: [String]) throws {
        let unknown = names.filter { name in
            !hosts.contains(name) && services(named: name).isEmpty && !containers.contains { $0.matches(name) }
        }
        // Reject unknown names only if every host responded, because a name may belong to a container on an
        // unresponsive host.
        guard !unknown.isEmpty, missing.isEmpty else { return }
        let all = Set(services.flatMap { [$0.stack, $0.name] } + hosts + containers.map(\.shortName)).filter {
            !$0.isEmpty
        }
        let meant = unknown.compactMap { Spelling.nearest(to: $0, among: all.sorted()) }
        let guess = meant.isEmpty ? "" : "did you mean \(meant.map { "`\($0)`" }.joined(separator: ", "))? Otherwise "
        throw Failure(
            .invalid,
            "there is no stack, service, host or container \(unknown.joined(separator: ", "))",
            next: "\(guess)run `trivet ps --all`; services: \(services.map(\.name).joined(separator: ", "))"
        )
    }

    /// Finds services by full name, stack name, short name or replica name (`site_web.1`), in that order.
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

    /// Whether `name` is a replica of the service. It also checks the slot number, because a replica that never started
    /// has no container.
    private func has(_ service: ServiceStatus, replica name: String) -> Bool {
        guard name.hasPrefix("\(service.name)."), let slot = Int(name.dropFirst(service.name.count + 1)) else {
            return false
        }
        return (1...max(1, service.desired)).contains(slot) || containers.contains { $0.shortName == name }
    }

    /// Returns the hosts of the named containers, or nil if a name stands for something that outlives its containers.
    func hostNames(ofOnlyContainers names: [String]) -> Set<String>? {
        var found: Set<String> = []
        for name in names {
            let named: [ContainerStatus] = containers.filter { $0.isIdentified(by: name) }
            guard !named.isEmpty, services(named: name).isEmpty, !hosts.contains(name) else { return nil }
            for container in named { found.insert(container.host) }
        }
        return found
    }

    /// Returns the named services that have a problem. An empty list of names checks all services.
    package func troubles(of names: [String]) -> [ServiceStatus] {
        let named = names.isEmpty ? services : names.flatMap(services(named:))
        return services.filter { $0.trouble != nil && named.contains($0) }
    }
}

extension EstateClient {
    /// Returns the first running container that matches the name. It connects to one host, unless that is slow or cut
    /// off from the others.
    package func container(toRunIn name: String) async throws -> ContainerStatus {
        let hosts = try workspace.draft().hosts
        let first: Inventory = try await connections.withFastest(hosts) { try await Inventory.read(hosts, $0) }
        guard first.isCutOff else { return try first.container(toRunIn: name) }
        return try await ask { (found: Inventory, _: OpenHost) in try found.container(toRunIn: name) }
    }

    /// Reads the inventory from one host, and runs `body` on the same session. `body` is not retried.
    package func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Inventory, OpenHost) async throws -> Value
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        func attempt(takesAny: Bool) async throws -> Result<Value, any Error> {
            try await withAny(fallback: true) { session in
                let inventory = try await Inventory.read(hosts, session)
                guard takesAny || !inventory.isCutOff else {
                    throw Failure(.unreachable, "the host cannot reach a majority of the hosts", host: session.name)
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
    /// Prints the problem of each service.
    ///
    /// - Parameter isEmpty: whether the command had no other output. A service that cannot start is then an error.
    package func explain(isEmpty: Bool, to dialogue: any Dialogue) throws {
        let failures = isEmpty ? compactMap(\.failure) : []
        if let failure = failures.first, failures.count == 1 { throw failure }
        guard failures.isEmpty else { throw Failures(all: failures) }
        for service in self { if let trouble = service.trouble { dialogue.say(trouble) } }
    }
}

extension ServiceStatus {
    /// A sentence that explains why the service is stopped or degraded, or nil if it is healthy.
    var trouble: String? {
        if let hold { return "\(name) is stopped for \(hold.reason); `\(hold.command)` finishes it" }
        if paused != nil { return "\(name) is paused; `trivet service resume \(name)` starts it" }
        if desired == 0 { return "\(name) is scaled to 0" }
        let reason = problem.map { ": \($0)" }
        if running == 0 { return "no container of \(name) is running\(reason ?? ": its tasks are starting")" }
        if running < desired { return "\(running) of \(desired) tasks of \(name) are running\(reason ?? "")" }
        if isUpdating { return reason.map { "the update of \(name) is not progressing\($0)" } }
        return updateFailed ? reason.map { "the last update of \(name) failed\($0)" } : nil
    }

    /// The error to report if none of the service's tasks can start.
    var failure: Failure? {
        guard paused == nil, desired > 0, running == 0, let problem else { return nil }
        return Failure(
            .failed,
            "no container of \(name) is running",
            words: problem,
            next: problem == Docker.Task.awaitsDriver
                ? "try again in half a minute, then check `trivet status`"
                : stack.isEmpty
                    ? "check `docker service ps \(name)`" : "fix the error, then run `trivet deploy \(stack)`"
        )
    }
}

extension Inventory {
    /// Returns the first running container that matches the name.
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
