/// Services that end. See docs/design/swarm.md, "Jobs".
extension ServiceConversion {
    var isJob: Bool { deploy["mode"]?.text?.hasSuffix("-job") ?? false }

    var needs: [(service: String, mustEnd: Bool)] {
        (cursor.node["depends_on"].map(ComposeMerge.keyed)?.entries ?? []).map {
            ($0.key, $0.value["condition"]?.text == "service_completed_successfully")
        }
    }

    /// A job that fails is tried again only where the file says so, and not for ever.
    func settleJob() {
        deploy["update_config"] = nil
        deploy["rollback_config"] = nil
        guard deploy["restart_policy"]?["condition"]?.text == "on-failure" else {
            return deploy["restart_policy"] = .texts(["condition": "none"])
        }
        deploy["restart_policy"]?.setDefault("max_attempts", .number("3"))
    }

    /// Without `restart` Compose starts nothing again. Here that holds for a program that ends well and has no sign of a server.
    ///
    /// - Returns: whether it is restarted after failures alone.
    func settleEnding() -> Bool {
        guard !isJob else { return false }
        let hasCheck = output["healthcheck"].map { $0["disable"] != .flag(true) } ?? false
        if replicas == 1, ports.isEmpty, !hasCheck, cursor.node["deploy"]?["restart_policy"] == nil {
            deploy["restart_policy"]?.setDefault("condition", .text("on-failure"))
        }
        return deploy["restart_policy"]?["condition"]?.text == "on-failure"
    }
}

extension StackConversion {
    func findJobs(among services: [ServiceConversion]) {
        let awaited = Set(services.flatMap(\.needs).filter(\.mustEnd).map(\.service))
        for service in services where awaited.contains(service.name) && service.replicas != 0 {
            service.deploy["mode"] = .text(service.replicas == nil ? "global-job" : "replicated-job")
        }
        let needs = services.reduce(into: [:]) { $0[$1.name] = $1.needs.map(\.service) }
        let jobs = Set(services.filter(\.isJob).map(\.name))
        for service in services {
            let all = Stack.needs(of: service.name, in: needs)
            let cursor = service.cursor.entries.first { $0.key == "depends_on" }?.name
            if service.isJob, all.contains(service.name) {
                cursor?.fault("the job `\(service.name)` waits for itself", "remove one `depends_on` of the circle")
            } else if !service.isJob, all.isDisjoint(with: jobs) {
                cursor?.note("ignored: Swarm starts all services at once; let the service wait or retry")
            }
        }
    }
}

extension Stack {
    /// All that a service waits for, through others too.
    package static func needs(of name: String, in needs: [String: [String]]) -> Set<String> {
        var (all, open) = (Set<String>(), needs[name] ?? [])
        while let next = open.popLast() { if all.insert(next).inserted { open += needs[next] ?? [] } }
        return all
    }

    /// Its services in the order of a deployment: each job alone, after all that do not wait for a job that is yet to run.
    package var rounds: [[Service]] {
        let direct = services.reduce(into: [:]) { $0[$1.name] = $1.needs }
        var (rest, rounds) = (services, [[Service]]())
        while !rest.isEmpty {
            let jobs = Set(rest.filter(\.isJob).map(\.name))
            let ready = rest.filter { Self.needs(of: $0.name, in: direct).isDisjoint(with: jobs) }
            let round = ready.allSatisfy(\.isJob) ? [ready.first ?? rest[0]] : ready.filter { !$0.isJob }
            rounds.append(round)
            rest.removeAll(where: round.contains)
        }
        return rounds
    }
}
