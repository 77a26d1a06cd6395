package import EngineTypes
import Escaping
package import Estate

/// The services of one stack that share an image and are updated together.
package struct UpdateUnit: Sendable {
    package var settings: StackUpdates
    /// The services, in the order in which they are updated.
    package var services: [Docker.Service]
    /// The first service that is not a job. The unit is named after it.
    package var lead: Docker.Service
    /// Whether the operator builds the image, as opposed to a third party.
    package var isOwn = false
    /// Whether only a deployment changes the image. Such a unit exists so that the deployment can be rolled back.
    package var isFixed = false

    /// Groups the deployed services into update units. `registry` is the server name of the estate's registry.
    package static func all(
        _ stacks: [StackUpdates],
        among services: [Docker.Service],
        registry: String?,
        logins: [String: Docker.Login]
    ) -> [UpdateUnit] {
        let named = Dictionary(services.map { ($0.spec.name, $0) }) { first, _ in first }
        return stacks.flatMap { settings in
            settings.units.compactMap { names in
                let members = names.compactMap { (name: String) -> Docker.Service? in
                    guard let service = named["\(settings.stack)_\(name)"] else { return nil }
                    // Check the label too, because a host that was off may have missed the end of a policy.
                    let hasPolicy = settings.applied(to: name).policy != .off
                    return (hasPolicy && service.spec.labels?[Labels.update] == UpdatePolicy.off.rawValue)
                        ? nil : service
                }
                guard let lead = members.first(where: { !$0.isJob }) else { return nil }
                let image = lead.origin
                let service = lead.spec.name.trimmingBytePrefix("\(settings.stack)_")
                let isListed: Bool? = settings.own?.contains(service)
                // Settings from older versions do not list the own images.
                let isOwnByLogin = logins[image.server].map {
                    image.server != ImageReference.hub || image.path.hasBytePrefix("\($0.user)/")
                }
                return UpdateUnit(
                    settings: settings.applied(to: service),
                    services: members.filter { $0.origin.repository == image.repository },
                    lead: lead,
                    isOwn: isListed ?? isOwnByLogin ?? (image.server == registry)
                )
            }
        }
    }

    /// Groups the deployed services that have `update: off` or a digest in their line.
    package static func fixed(_ stacks: [StackUpdates], among services: [Docker.Service]) -> [UpdateUnit] {
        let settings = stacks.map { (stack: StackUpdates) -> StackUpdates in
            StackUpdates(stack: stack.stack, policy: .off, units: stack.fixedUnits ?? [])
        }
        var units = all(settings, among: services, registry: nil, logins: [:])
        for index in units.indices { units[index].isFixed = true }
        return units
    }

    /// Whether the agent looks for new images without being asked.
    package var isPolled: Bool { settings.policy == .auto || settings.policy == .notify }

    package var name: String { lead.spec.name }

    /// The reference of the running image in its original registry.
    package var image: String { ImageReference.origin(of: lead.image) }

    package var range: TagRange? {
        let tag = ImageReference(image).version
        let names: [String] = services.map { String($0.spec.name.dropFirst(settings.stack.count + 1)) }
        return names.compactMap { settings.rule.range(of: $0, tag: tag) }.first
    }

    /// Whether one of the services has this name, with or without its stack's.
    func includes(_ service: String) -> Bool {
        services.contains { [service, "\(settings.stack)_\(service)"].contains($0.spec.name) }
    }

    /// Whether all services, apart from jobs, have their tasks running on the unit's image.
    package func isServing(_ tasks: [Docker.Task]) -> Bool {
        services.allSatisfy { $0.isJob || $0.origin.digest == lead.origin.digest && $0.runsItsImage(in: tasks) }
    }

    package var stopsFirst: Bool { services.contains { !$0.isJob && $0.spec.update?.order != "start-first" } }

    package var written: [Docker.Service.Mount] { services.flatMap(\.written) }

    package var routes: [String] { services.flatMap(\.routeHosts) }
}
