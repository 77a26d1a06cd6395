package import EngineTypes
import Escaping
import Estate
package import FoundationEssentials
import Planning
package import Systems

/// Checks the request for a copy, and chooses its images and its host.
package struct CopyPlanner: Sendable {
    /// The memory of a temporary database server, and what must stay free beside a copy.
    private static let serverMemory = 300 << 20
    private static let spareMemory = 256 << 20

    private let request: CopyRequest
    private let all: [Docker.Service]
    private let own: [Docker.Service]
    private let containers: [ContainerStatus]
    private let hosts: [HostStatus]
    private let hasCeph: Bool

    package init(
        _ request: CopyRequest,
        services: [Docker.Service],
        containers: [ContainerStatus],
        hosts: [HostStatus],
        hasCeph: Bool
    ) {
        self.request = request
        all = services
        own = services.filter { $0.spec.labels?[Labels.stack] == request.stack }
        self.containers = containers.filter { $0.stack == request.stack }
        self.hosts = hosts
        self.hasCeph = hasCeph
    }

    package func copy(for purpose: StackCopy.Purpose, routes table: RoutingTable, now: Date) throws -> StackCopy {
        guard own.contains(where: { !$0.isJob }) else {
            throw Failure(.invalid, "the stack \(request.stack) is not deployed", next: "trivet apply")
        }
        let name: String = StackCopy.name(of: request.stack, for: purpose)
        guard !all.contains(where: { $0.spec.labels?[Labels.stack] == name }) else {
            throw Failure(.refused, "the copy would be called \(name), like another stack", next: "rename that stack")
        }
        let images: [String: String] = try chosenImages()
        var copy = StackCopy(of: request.stack, for: purpose, on: try host(), at: now)
        (copy.who, copy.images, copy.databases) = (request.who, images, request.databases)
        (copy.past, copy.moment) = (request.past, request.moment)
        copy.liveNames = table.keys.map(\.name).unique
        copy.sites = own.flatMap { service in
            RouteLabel.parse(service.spec.labels?[Labels.routes] ?? "").map { label in
                let options: RouteOptions = table.rules.options(of: label.host)
                return StackCopy.Site(route: label.host, service: service.spec.name, port: label.port, options: options)
            }
        }.sorted { $0.route < $1.route }
        return copy
    }

    /// An image replaces those of the same repository. One that is named with a service replaces that service's image
    /// wherever the stack uses it.
    private func chosenImages() throws -> [String: String] {
        var images: [String: String] = [:]
        var failures: [Failure] = []
        let repositories: Set<String> = Set(own.map(\.origin.repository))
        let names: [String] = own.map { $0.spec.name.trimmingBytePrefix("\(request.stack)_") }.sorted()
        for argument in request.images {
            let image: String = argument.bytes(after: "=") ?? argument
            let service: String? = image == argument ? nil : argument.bytes(before: "=")
            let repository: String? = repositories.count == 1 ? repositories.first : ImageReference(image).repository
            var changed: [Docker.Service] = own.filter { $0.origin.repository == repository }
            if let service {
                let named = own.first { [service, "\(request.stack)_\(service)"].contains($0.spec.name) }?.origin
                changed = own.filter {
                    $0.origin.repository == named?.repository && $0.origin.version == named?.version
                }
            }
            for one in changed { images[one.spec.name] = image }
            let isPlain: Bool = image.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._:/@".contains($0)) }
            if image.isEmpty || !isPlain {
                failures.append(Failure(.invalid, "`\(image.visible)` is not a valid image", next: "use NAME:TAG"))
            } else if changed.isEmpty {
                let what: String = service.map { "has no service \($0.visible)" } ?? "has no image like \(image)"
                let next = "use --image SERVICE=IMAGE with one of: \(names.joined(separator: ", "))"
                failures.append(Failure(.invalid, "the stack \(request.stack) \(what)", next: next))
            }
        }
        if let first = failures.first {
            throw Failure(.invalid, failures.map(\.what).joined(separator: "; "), next: first.next)
        }
        return images
    }

    /// What one container of each service takes now, with a quarter more, and the temporary database servers.
    private var neededMemory: Int {
        let largest: [Int] = Dictionary(grouping: containers, by: \.service).values.map {
            $0.compactMap(\.memory).max() ?? 0
        }
        return largest.reduce(0, +) * 5 / 4 + Set(request.databases?.items.map(\.kind) ?? []).count * Self.serverMemory
    }

    /// The hosts that alone have some of the stack's files.
    private var hostsOfFiles: Set<String> {
        let tied: [Docker.Service] = own.filter { service in
            service.spec.labels?[Labels.files] != nil || !service.hostPlaces.isEmpty
                || (!hasCeph && !service.trivetVolumes.isEmpty)
        }
        return Set(
            tied.flatMap { service -> [String] in
                let known: [ContainerStatus] = containers.filter { $0.owner == service.spec.name }
                let running: [ContainerStatus] = known.filter { $0.state == .running }
                let last: ContainerStatus? = known.max { $0.since ?? .distantPast < $1.since ?? .distantPast }
                // The host of a service that has no container is unknown, so none qualifies.
                return running.isEmpty ? [last?.host ?? (hosts.count == 1 ? hosts[0].name : "?")] : running.map(\.host)
            }
        )
    }

    /// Chooses the host with the most free memory, and prefers one that does not run the stack.
    private func host() throws -> String {
        let tied: Set<String> = hostsOfFiles
        guard tied.count < 2, !tied.contains("?") else {
            throw Failure(
                .refused,
                tied.contains("?")
                    ? "the host with the files of \(request.stack) is unknown, because a service has no container"
                    : "a copy runs on one host, but \(request.stack) has files on \(tied.sorted().joined(separator: " and "))",
                next: "run `trivet ps \(request.stack) --all` to see where its services run"
            )
        }
        let candidates: [HostStatus] = hosts.filter { tied.isEmpty || tied.contains($0.name) }
        let rank = { (host: HostStatus) in
            (containers.contains { $0.host == host.name && $0.state == .running } ? 0 : 1, free(on: host))
        }
        if let best = candidates.filter({ obstacle(on: $0) == nil }).max(by: { rank($0) < rank($1) }) {
            return best.name
        }
        throw Failure(
            .refused,
            "no host can run a copy of \(request.stack)",
            words: candidates.map { "\($0.name) \(obstacle(on: $0) ?? "")" }.joined(separator: "\n"),
            next: "run `trivet status` to see the hosts, and `trivet copy` to see the copies that use memory"
        )
    }

    private func free(on host: HostStatus) -> Int { host.memory.map { $0.total - $0.used } ?? 0 }

    private func obstacle(on host: HostStatus) -> String? {
        let kinds: [BackupItem.Kind] = request.databases?.items.map(\.kind) ?? []
        guard host.answered else { return "does not respond" }
        guard host.swarm?.role == .manager else { return "is not a Swarm manager" }
        let node: HostStatus.Node? = host.swarm?.nodes.first { $0.name == host.name }
        guard node?.availability ?? .active == .active else { return "is drained" }
        guard request.hosts?.contains(host.name) ?? true else { return "cannot restore the data of that time" }
        if kinds.contains(.database), host.database?.isSynced != true, host.database?.isStandalone != true {
            return "has no working MariaDB member"
        }
        if kinds.contains(.postgres), host.postgres?.server == nil { return "has no working PostgreSQL member" }
        guard free(on: host) < neededMemory + Self.spareMemory else { return nil }
        return
            "has \(ByteCount.text(free(on: host))) of free memory, and the copy needs \(ByteCount.text(neededMemory + Self.spareMemory))"
    }
}
