import Engines
package import Estate
import FoundationEssentials
package import Planning
import Synchronization

extension Stack: HostResource {
    /// The client that all stacks share. Each new client asks for Docker's version, for which Docker starts processes.
    static let docker = Docker.Client()

    package func observe() async throws -> Observed { try await observe(using: StackQueries()) }

    func observe(using queries: StackQueries) async throws -> Observed {
        if asksForImageVolumes == true {
            var answer = Observed(services: [])
            answer.needsImageVolumes = try await needsImageVolumes()
            return answer
        }
        var observed = Observed(services: try await summarise { try await queries.services(of: name) })
        observed.refused = observed.services.isEmpty ? nil : try await queries.refusedDigests(of: name)
        // Finish both lookups before anything can throw. An error would cancel them, and other stacks share them.
        async let ofLogins = loginWarnings(using: queries)
        var found = await published(services.filter(\.isFollowed), using: queries)
        found.add(Published(warnings: await ofLogins))
        observed.published = found.digests
        if !observed.services.isEmpty, deployment(over: observed) != nil {
            let held = try await heldPrivileges(queries.docker)
            for (index, service) in observed.services.enumerated() {
                observed.services[index].privileges = held[service.name]
            }
        }
        if !servicesToResolve(over: observed).isEmpty, deployment(over: observed) != nil {
            observed.past = try await ImageHistory(queries.docker).images(of: self)
            found.add(await published(servicesToResolve(over: observed), using: queries))
        }
        observed.published = found.digests
        observed.warnings = found.warnings.sorted() + rejectionWarnings(over: observed)
        return observed
    }

    func deployed() async throws -> [Observed.Service] {
        try await summarise { try await Self.docker.services(filters: ["label": ["\(Labels.stack)=\(name)"]]) }
    }

    private func summarise(_ list: () async throws -> [Docker.Service]) async throws -> [Observed.Service] {
        do {
            return try await list().map { $0.observed(in: name) }.sorted { $0.name < $1.name }
        } catch let failure as Docker.Failure where failure.code == .unreachable {
            // Report no services, because Docker is not running yet. The plan starts Docker before deploying the stack.
            return []
        }
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        if let names = change.loginUpdates { return try await updateLogins(of: names, Self.docker) }
        var stack = self
        try await stack.rollOut(change, report: report)
    }

    private mutating func rollOut(_ change: Change, report: @escaping Reporter) async throws {
        try? FileManager.default.removeItem(atPath: directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try HostFile.makeDirectory("\(directory)/docker")
        try HostFile.setOwnership("/run/trivet", mode: "0755", owner: "root", group: "root")
        try HostFile.setOwnership(directory, mode: "0700", owner: "root", group: "root")
        for attachment in attachments {
            try HostFile.write("\(directory)/\(attachment.path)", attachment.content.revealBytes(), mode: "0600")
        }
        let version = try await Self.commandVersion()
        let there = try await deployed()
        // A job waits for all replicas of the services that it needs, so those cannot be held.
        let needed: [String] = services.filter(\.isJob).flatMap(\.needs)
        let replaced = there.filter { isReplaced($0, images: change.images ?? [:]) && !needed.contains($0.name) }
        let holdable: [String] = replaced.map { "\(name)_\($0.name)" }
        heldServices = change.release?.heldServices.filter { holdable.contains($0.key) }
        try checkBuilds(over: there)
        try await check(change.images ?? [:], over: there)
        try await ImageHistory(Self.docker).record(stack: name)
        var document = try document(images: change.images ?? [:], over: there, forDocker: version)
        let kept = there.filter { $0.lacksHealthRetries == true && isUnchanged($0, images: change.images ?? [:]) }
        document.raiseHealthRetries(except: Set(kept.map(\.name)))
        try await mountImageVolumes(in: &document, over: there, report: report)
        try await keepImageFilesOutOfDirectories(in: &document, over: there, report: report)
        if !proxyNetworks.isEmpty {
            let networks = try await Shell.check(Command("docker", ["network", "ls", "--format", "{{.Name}}"])).lines
            for network in proxyNetworks where !networks.contains(network) { document.replaceNetwork(network) }
        }
        try await prepareSharing(in: &document, Self.docker)
        if services.contains(where: { !$0.constraints.isEmpty }) {
            let nodes = try await Self.docker.nodes()
            let hosts = nodes.compactMap { $0.spec?.labels?[Labels.host] }
            document.translateConstraints(hostnames: nodes.map(\.hostname.text), hosts: hosts)
        }
        pinServices(in: &document)
        if let networkMTU { document.setNetworkMTU(networkMTU) }
        let logins = logins?.reveal() ?? "{}"
        try HostFile.write("\(directory)/docker/config.json", Array(logins.utf8), mode: "0600")
        if let onlyService { return try await deploy(document.keeping([onlyService]), report: report) }
        try await freePorts(there, report: report)
        await report("deploying the stack \(name)")
        if services.contains(where: \.isJob) || !absentDependencies(among: there).isEmpty {
            try await deployInRounds(document, over: there, images: change.images ?? [:], report: report)
        } else {
            try await deploy(document, ["--prune"], report: report)
        }
        await removeUnused(keeping: change.release?.keptAttachments ?? [])
    }

    private static let knownCommandVersion = Mutex<String?>(nil)

    /// Returns the version of the `docker` command. A session installs packages before it deploys its first stack.
    private static func commandVersion() async throws -> String {
        if let known = knownCommandVersion.withLock({ $0 }) { return known }
        let version = try await Shell.check(Command("docker", ["version", "--format", "{{.Client.Version}}"])).output
        knownCommandVersion.withLock { $0 = version }
        return version
    }

    /// The temporary directory for a deployment. It is in memory and is deleted afterwards, because its files may
    /// contain secrets.
    private var directory: String { "/run/trivet/deploy-\(name)" }

    func deploy(_ document: StackDocument, _ options: [String] = [], report: Reporter) async throws {
        let running = try await Self.docker.services(filters: ["label": ["\(Labels.stack)=\(name)"]])
        var document = document
        for service in running {
            document.orderMounts(of: service.observed(in: name).name, like: service.mounts.compactMap(\.target))
        }
        try HostFile.write("\(directory)/stack.yaml", Array(document.text.utf8), mode: "0600")
        let resolution = ImageResolution(images: document.images, of: name, over: running)
        let options = options + ["--resolve-image", resolution.rawValue]
        let deploy = ["stack", "deploy", "--with-registry-auth", "-c", "\(directory)/stack.yaml"] + options + [name]
        // The timeout grows with the services, because Docker looks up their images one at a time.
        let seconds = 300 + 30 * Double(services.count)
        let result = try await runRetrying(
            Command("docker", ["--config", "\(directory)/docker"] + deploy, timeout: seconds)
        )
        try await ImageHistory(Self.docker).record(stack: name)
        for image in Self.imagesNotFound(in: result.output + result.errors) {
            await report("the image \(image) is not in its registry, or the registry does not respond")
        }
    }

    private func runRetrying(_ deployment: Command) async throws -> CommandResult {
        var result = try await runAddingSettings(deployment, in: directory)
        for _ in 0..<20 where lacksNetwork(result) || Self.collidesOnAttachment(result) {
            try await Task.sleep(for: .seconds(1))
            result = try await runAddingSettings(deployment, in: directory)
        }
        guard !result.succeeded else { return result }
        let words = Failure.tail(result.errors.isEmpty ? result.output : result.errors)
        throw Failure(.refused, "Docker refuses the stack \(name)", words: words)
    }

    /// Whether a deployment failed on a missing stack network. The network of a stack that was just removed can still
    /// be listed, and then disappear before the first service uses it.
    func lacksNetwork(_ result: CommandResult) -> Bool {
        !result.succeeded && result.errors.contains("network \(name)_") && result.errors.contains(" not found")
    }

    /// Whether another stack stored a config or secret of the same name at the same moment. Docker stores those before
    /// it changes a service, so repeating the deployment keeps the rollback targets.
    static func collidesOnAttachment(_ result: CommandResult) -> Bool {
        let actions = ["create config", "create secret", "update config", "update secret"]
        let isConflict = result.errors.contains("AlreadyExists") || result.errors.contains("update out of sequence")
        return !result.succeeded && isConflict && actions.contains { result.errors.contains("failed to \($0)") }
    }

    /// Extracts the images from Docker's warning `image NAME could not be accessed on a registry`. Docker deploys them
    /// anyway, and the later errors do not show this cause.
    static func imagesNotFound(in text: String) -> [String] {
        let lines = text.split(whereSeparator: \.isNewline).filter {
            $0.contains("could not be accessed on a registry")
        }
        let images = lines.compactMap { line in
            line.split(separator: " ").drop { $0 != "image" }.dropFirst().first.map(String.init)
        }
        return Array(Set(images)).sorted()
    }

    /// Removes the stack's secrets and configs that no kept release needs. They are immutable in Swarm, so each change
    /// leaves an old one behind.
    private func removeUnused(keeping kept: [String]) async {
        guard let query = try? Self.docker.filters(["label": ["\(Labels.stack)=\(name)"]]) else { return }
        for kind in ["secret", "config"] {
            let listed: [JSONValue]? = try? await Self.docker.get("/\(kind)s", query: query)
            let names: [String] = (listed ?? []).compactMap { $0["Spec"]["Name"].text }
            for old in names where !text.shown.contains(old) && !kept.contains(old) {
                // Ignore errors, because Docker refuses to remove a secret or config that a service still uses. The
                // next deployment tries again.
                _ = try? await Shell.run(Command("docker", [kind, "rm", old]))
            }
        }
    }
}

extension Docker.Service {
    func observed(in stack: String) -> Stack.Observed.Service {
        // Read the labels that keep a service stopped while its data is replaced. A volume replacement found here was
        // interrupted, because a running one locks out deployments. Plans skip the stack while the volume is missing.
        let hold = DataHold(self)
        let isLeftOver = hold.map { !$0.hasRollback && !$0.staysPaused } ?? false
        let paused = isLeftOver ? nil : spec.labels?[Labels.paused].flatMap { Int($0) }
        var observed = Stack.Observed.Service(
            name: spec.name.hasPrefix("\(stack)_") ? String(spec.name.dropFirst(stack.count + 1)) : spec.name,
            image: spec.taskTemplate?.containerSpec?.image ?? "",
            replicas: spec.mode?.replicated.map { paused ?? $0.replicas ?? 1 },
            configuration: spec.labels?[Labels.configuration] ?? "",
            isPaused: paused != nil,
            ports: Stack.ports(endpoint?.ports ?? []),
            healthTimeout: spec.taskTemplate?.containerSpec?.health?.timeout
        )
        observed.update = updateStatus?.state
        observed.hold = hold
        if missingHealthRetries != nil { observed.lacksHealthRetries = true }
        observed.mountedFiles = spec.labels?[Labels.mountedFiles]
        observed.declaredImage = spec.labels?[Labels.declaredImage]
        if spec.labels?[Labels.pausedByFile] != nil { observed.isPausedByFile = true }
        if !imageVolumes.isEmpty { observed.hasImageVolumes = true }
        observed.login = spec.labels?[Labels.login]
        observed.restart = spec.taskTemplate?.restart?.condition ?? "any"
        observed.ended = spec.labels?[Labels.ended]
        observed.restartDelay = spec.taskTemplate?.restart?.delay
        let databaseLine: String? = spec.taskTemplate?.containerSpec?.hosts?.first {
            $0.hasSuffix(" \(DatabaseHost.name)")
        }
        observed.databaseAddress = databaseLine.map { line in String(line.prefix { $0 != " " }) }
        observed.leavesLostHost =
            spec.taskTemplate?.placement?.constraints?.contains { Labels.failoverConstraints.contains($0) } ?? false
        observed.fileLabels = spec.labels?.filter { $0.key == Labels.hostData || $0.key == Labels.files }
        if observed.fileLabels?.isEmpty == true { observed.fileLabels = nil }
        observed.runningTasks = tasks?.running
        return observed
    }
}
