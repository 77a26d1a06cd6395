package import Estate
import FoundationEssentials

/// Plans updates of registry credentials. Swarm stores a copy of the credentials with each service and pulls images
/// with that copy, so a changed login must be written to every service.
extension Stack {
    package func loginDigest(of service: Service) -> String? { loginDigests?[ImageReference.server(of: service.image)] }

    /// Plans the update of outdated registry logins. Jobs and finished services wait for their next deployment, because
    /// an update would make Swarm run them again.
    func loginChange(from observed: Observed) -> Change? {
        let outdated = services.filter { service in
            guard !service.isJob, let deployed = observed.services.first(where: { $0.name == service.name }) else {
                return false
            }
            return !deployed.hasEnded && deployed.login != loginDigest(of: service)
        }
        guard !outdated.isEmpty else { return nil }
        let details = outdated.map { service in
            let verb = loginDigest(of: service) == nil ? "loses its" : "gets the current"
            return "\(service.name): \(verb) login for \(ImageReference.server(of: service.image))"
        }
        let summary = "update registry logins; only tasks that were moved or whose constraints changed restart"
        var change = Change(.change, summary, details: details)
        change.loginUpdates = outdated.map(\.name)
        return change
    }

    /// Collects the warnings from the observed stacks, without duplicates.
    package static func warnings(in observations: [Observation]) -> [String] {
        observations.compactMap(\.json).flatMap {
            (try? JSONDecoder().decode(Observed.self, from: Data($0.utf8)))?.warnings ?? []
        }.unique
    }
}

extension Stack.Observed.Service {
    fileprivate var hasEnded: Bool {
        let isIdle = runningTasks == 0 && replicas != 0 && !isPaused
        return isIdle && (restart == "none" || ended?.isEmpty == false)
    }
}
