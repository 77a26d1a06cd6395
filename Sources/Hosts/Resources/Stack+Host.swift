import Engines
package import Estate
import FoundationEssentials
package import Planning

extension Stack: HostResource {
    package func observe() async throws -> Observed {
        async let followed = published(services.filter(\.isFollowed))
        async let ofLogins = loginWarnings()
        var observed = Observed(services: try await deployed())
        var found = await followed
        observed.published = found.digests
        observed.refused = observed.services.isEmpty ? nil : try await refused()
        if !observed.services.isEmpty, deployment(over: observed) != nil {
            let held = try await heldPrivileges(Docker.Client())
            for (index, service) in observed.services.enumerated() {
                observed.services[index].privileges = held[service.name]
            }
        }
        // A deployment needs to know of all, but one that only brings the constraint for lost hosts changes no image.
        var plain = observed
        for index in plain.services.indices { plain.services[index].leavesLostHost = nil }
        if deployment(over: plain) != nil { found.add(await published(services.filter { !$0.isFollowed })) }
        observed.published = found.digests
        observed.warnings = found.warnings.union(await ofLogins).sorted()
        return observed
    }

    func deployed() async throws -> [Observed.Service] {
        do {
            let services = try await Docker.Client().services(filters: ["label": ["\(Labels.stack)=\(name)"]])
            return services.map { $0.observed(in: name) }.sorted { $0.name < $1.name }
        } catch let failure as Docker.Failure where failure.code == .unreachable {
            // It is started before the stack is deployed.
            return []
        }
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        if let names = change.loginUpdates { return try await updateLogins(of: names, Docker.Client()) }
        try? FileManager.default.removeItem(atPath: directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try HostFile.makeDirectory("\(directory)/docker")
        try HostFile.give("/run/trivet", mode: "0755", owner: "root", group: "root")
        try HostFile.give(directory, mode: "0700", owner: "root", group: "root")
        for attachment in attachments {
            try HostFile.write(
                "\(directory)/\(attachment.path)",
                FileText.bytes(of: attachment.content.reveal()),
                mode: "0600"
            )
        }
        let version = try await Shell.check(Command("docker", ["version", "--format", "{{.Client.Version}}"])).output
        let there = try await deployed()
        try await check(change.images ?? [:], over: there)
        var document = try document(images: change.images ?? [:], over: there, forDocker: version)
        if !proxyNetworks.isEmpty {
            let networks = try await Shell.check(Command("docker", ["network", "ls", "--format", "{{.Name}}"])).lines
            for network in proxyNetworks where !networks.contains(network) { document.replaceNetwork(network) }
        }
        if let networkMTU { document.setNetworkMTU(networkMTU) }
        let logins = logins?.reveal() ?? "{}"
        try HostFile.write("\(directory)/docker/config.json", Array(logins.utf8), mode: "0600")
        try await freePorts(there, report: report)
        await report("deploying the stack \(name)")
        if services.contains(where: \.isJob) {
            try await deployInRounds(document, over: there, images: change.images ?? [:], report: report)
        } else {
            try await deploy(document, ["--prune"], report: report)
        }
        await removeUnused()
    }

    /// In memory only: the files may hold secrets, and nothing of them stays after the deployment.
    private var directory: String { "/run/trivet/deploy-\(name)" }

    func deploy(_ document: StackDocument, _ options: [String] = [], report: Reporter) async throws {
        try HostFile.write("\(directory)/stack.yaml", Array(document.text.utf8), mode: "0600")
        let deploy = ["stack", "deploy", "--with-registry-auth", "-c", "\(directory)/stack.yaml"] + options + [name]
        // Docker asks a registry about each service's image in turn.
        let seconds = 300 + 30 * Double(services.count)
        let said = try await carryOut(
            Command("docker", ["--config", "\(directory)/docker"] + deploy, timeout: seconds)
        )
        for image in Self.imagesNotFound(in: said.output + said.errors) {
            await report("the image \(image) is not in its registry, or the registry does not answer")
        }
    }

    private func carryOut(_ deployment: Command) async throws -> CommandResult {
        var said = try await Shell.run(deployment)
        for _ in 0..<20 where lacksNetwork(said) {
            try await Task.sleep(for: .seconds(1))
            said = try await Shell.run(deployment)
        }
        guard !said.succeeded else { return said }
        let words = Failure.tail(said.errors.isEmpty ? said.output : said.errors)
        throw Failure(.refused, "Docker refuses the stack \(name)", words: words)
    }

    /// The network of a stack that was removed just now is still listed, and gone when the first service asks for it.
    func lacksNetwork(_ said: CommandResult) -> Bool {
        !said.succeeded && said.errors.contains("network \(name)_") && said.errors.contains(" not found")
    }

    /// `image NAME could not be accessed on a registry to record its digest. …`: Docker deploys it all the same, and what
    /// becomes of it does not say why.
    static func imagesNotFound(in text: String) -> [String] {
        let lines = text.split(whereSeparator: \.isNewline).filter {
            $0.contains("could not be accessed on a registry")
        }
        let images = lines.compactMap { line in
            line.split(separator: " ").drop { $0 != "image" }.dropFirst().first.map(String.init)
        }
        return Array(Set(images)).sorted()
    }

    /// Swarm's secrets and configs cannot be changed, so a new content is a new name; the old ones go when nothing uses them.
    private func removeUnused() async {
        for kind in ["secret", "config"] {
            let list = Command(
                "docker",
                [kind, "ls", "--filter", "label=\(Labels.stack)=\(name)", "--format", "{{.Name}}"]
            )
            for old in (try? await Shell.run(list).lines) ?? [] where !text.shown.contains(old) {
                // Refused by Docker while a service still uses it: then the next deployment takes it.
                _ = try? await Shell.run(Command("docker", [kind, "rm", old]))
            }
        }
    }
}

extension Docker.Service {
    func observed(in stack: String) -> Stack.Observed.Service {
        // A replacement holds the apply lock. If a deployment sees its hold, the replacement was interrupted.
        // The plan leaves the stack out while the volume is missing.
        let hold = DataHold(self)
        let isLeftOver = hold.map { !$0.hasRollback && !$0.staysPaused } ?? false
        let paused = isLeftOver ? nil : spec.labels?[Labels.paused].flatMap { Int($0) }
        var observed = Stack.Observed.Service(
            name: spec.name.hasPrefix("\(stack)_") ? String(spec.name.dropFirst(stack.count + 1)) : spec.name,
            image: spec.taskTemplate?.containerSpec?.image ?? "",
            replicas: spec.mode?.replicated.map { paused ?? $0.replicas ?? 1 },
            configuration: spec.labels?[Labels.configuration] ?? "",
            update: updateStatus?.state,
            isPaused: paused != nil,
            ports: Stack.ports(endpoint?.ports ?? []),
            healthTimeout: spec.taskTemplate?.containerSpec?.health?.timeout
        )
        observed.hold = hold
        observed.login = spec.labels?[Labels.login]
        observed.restart = spec.taskTemplate?.restart?.condition ?? "any"
        observed.ended = spec.labels?[Labels.ended]
        observed.restartDelay = spec.taskTemplate?.restart?.delay
        observed.leavesLostHost = spec.taskTemplate?.placement?.constraints?.contains(Labels.notLost) ?? false
        observed.runningTasks = tasks?.running
        return observed
    }
}
