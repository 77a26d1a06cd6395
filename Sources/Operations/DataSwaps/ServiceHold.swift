import DataStores
import Estate
import Planning
import Systems

/// Stops services while their data is exchanged. A label in the Swarm tells them from services that the operator has paused, so a later run
/// can start what an interrupted run has stopped.
struct ServiceHold: Sendable {
    let names: [String]
    let reason: HoldReason
    let access: StoreAccess
    /// The time that each service gets to stop, and to run again.
    var timeout = Duration.seconds(300)

    /// - Parameter willStop: runs before each service stops, and may throw.
    func stop(willStop: (String) throws -> Void = { _ in }) async throws {
        guard !names.isEmpty else { return }
        let changer = try await changer()
        let services = try await services(changer).filter { $0.paused == nil || mayRelease($0) }
        // A global service is refused before any other has stopped.
        for service in services { _ = try ServiceChange.hold(reason).command(for: service) }
        for service in services {
            if service.replicas == 0, service.paused == nil, reason == .replacement {
                access.say("\(service.name) has no tasks: `trivet apply` gives it those of its Compose file")
                continue
            }
            try willStop(service.name)
            try await changer.perform(.hold(reason), on: service.name, within: timeout)
        }
    }

    /// Starts all held services at once, because one may need another to become healthy.
    ///
    /// - Returns: a failure for each service that does not run again.
    func release() async -> [Failure] {
        guard !names.isEmpty else { return [] }
        do {
            let changer = try await changer()
            let held = try await services(changer).filter(mayRelease)
            return await withTaskGroup(of: Failure?.self) { group in
                for service in held { group.addTask { await start(service.name, by: changer) } }
                var failures: [Failure] = []
                for await case let failure? in group { failures.append(failure) }
                return failures
            }
        } catch {
            return [Failure.of(error, while: "starting \(names.joined(separator: ", "))")]
        }
    }

    /// A replacement leaves the services of an unfinished rollback stopped.
    private func mayRelease(_ service: ServiceChange.Service) -> Bool {
        service.hold == reason || service.hold == .replacement
    }

    private func start(_ name: String, by changer: ServiceChanger) async -> Failure? {
        do {
            try await changer.perform(.resume, on: name, within: timeout)
            access.say("\(name) runs again")
            return nil
        } catch {
            return Failure.of(error, while: "starting \(name)")
        }
    }

    private func services(_ changer: ServiceChanger) async throws -> [ServiceChange.Service] {
        try await changer.services().map(ServiceChange.Service.init).filter { names.contains($0.name) }.sorted {
            $0.name < $1.name
        }
    }

    private func changer() async throws -> ServiceChanger {
        try await ServiceChanger.find(among: access.hosts, time: access.time) { access.say($0) }
    }
}
