import FoundationEssentials

/// Compares the desired state with the observed state. It is pure, so the same input always gives the same plan.
package enum Planner {
    package struct Outcome: Sendable {
        package var steps: [Plan.Step]
        package var failures: [Failure]
        package var context: PlanContext
    }

    /// The steps for an ordered list of resources, on one host or for the whole estate.
    package static func steps(
        for items: [Item],
        observed: [Observation],
        host: String?,
        stage: Int,
        context start: PlanContext = PlanContext()
    ) -> Outcome {
        var context = start
        var steps: [Plan.Step] = []
        var failures: [Failure] = []
        for (item, observation) in zip(items, observed) {
            do {
                if let failure = observation.failure { throw failure }
                let change = try item.resource.value.change(fromJSON: observation.json ?? "", in: context)
                guard let change else { continue }
                let id = item.resource.id
                if change.isOfContent { context.changing.insert(id) }
                steps.append(
                    Plan.Step(
                        host: host,
                        system: item.system,
                        resource: id,
                        change: change,
                        stage: stage,
                        needs: item.needs
                    )
                )
            } catch {
                var failure = Failure.of(error, while: "reading \(item.resource.id)")
                failure.host = host
                failures.append(failure)
            }
        }
        return Outcome(steps: steps, failures: failures, context: context)
    }

    /// Returns the resources that Trivet created on a host and no longer needs, in a safe order for removal.
    ///
    /// Units are removed before their files. Drop-ins of remaining units are removed first of all, because they could
    /// restart a unit that was just stopped.
    package static func retired(
        manifest: [Facts.Record],
        keeping items: [Item],
        systems: (SystemName) -> Bool
    ) -> [Item] {
        let kept = Set(items.map(\.resource.id))
        let left = manifest.filter { !kept.contains($0.resource) && systems($0.system) }
        let keptDropIns = kept.compactMap(dropInDirectory)
        let order = [Unit.kind, Mount.kind, ServiceAddress.kind, Firewall.kind]
        func rank(_ id: ResourceID) -> Int {
            if keptDropIns.contains(where: id.name.hasPrefix) { return -1 }
            return order.firstIndex(of: id.kind) ?? order.count
        }
        return left.enumerated()
            .sorted { (rank($0.element.resource), -$0.offset) < (rank($1.element.resource), -$1.offset) }
            .map { Item($0.element.system, .retired(Retired($0.element.resource))) }
    }

    private static func dropInDirectory(of id: ResourceID) -> String? {
        switch id.kind {
        case Unit.kind: "/etc/systemd/system/\(id.name).d/"
        case Mount.kind: "/etc/systemd/system/\(Mount.unit).d/"
        default: nil
        }
    }
}

extension ResourceValue {
    /// Decodes the observed state that the host reported, and returns the change that the resource needs.
    package func change(fromJSON json: String, in context: PlanContext) throws -> Change? {
        change(from: try JSONDecoder().decode(Observed.self, from: Data(json.utf8)), in: context)
    }
}
