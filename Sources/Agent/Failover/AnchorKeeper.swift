import Engines
import Escaping
import Estate
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Keeps every host in the networks of the estate's services, so that none has to join one when it takes over a task. Docker keeps a
/// host in a network only while a container there uses it. See docs/internals/failover.md.
struct AnchorKeeper: Service {
    let context: AgentContext

    private var docker: Docker.Client { context.docker }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await context.leader.run("keeping the anchor service, without which failovers take longer") {
                try await context.table.doze(.seconds(5))
            } leading: {
                try await unlessDockerIsDown {
                    try await makeImage()
                    if await isCalm { try await tend() }
                }
            } following: {
                await context.logger.attempt("making the anchor's image") { try await unlessDockerIsDown(makeImage) }
            }
        }
    }

    /// `trivet status` already reports a Docker that is down or has no quorum.
    private func unlessDockerIsDown(_ body: () async throws -> Void) async throws {
        do { try await body() } catch let failure as Docker.Failure
            where [.unreachable, .timedOut, .notManager].contains(failure.code)
        {}
    }

    /// With fewer than three hosts nothing moves early.
    private var isWanted: Bool { context.peers.all.count > 1 }

    /// Its joins must not meet those of tasks.
    private var isCalm: Bool {
        get async {
            await context.table.lastReading()?.isUpdating == false && context.suspects.current.isEmpty
                && ApplyLock.holder == nil
        }
    }

    /// The host's own `sleep` with its libraries.
    private func makeImage() async throws {
        guard isWanted, try await docker.config(image: Docker.Anchor.image) == nil else { return }
        let script = #"files=$(ldd "$1" | grep -o '/[^ ]*') && tar -ch "$1" $files | docker import - "$2""#
        try await Shell.check(Command("sh", ["-c", script, "-", Self.program, Docker.Anchor.image], timeout: 60))
    }

    private func tend() async throws {
        let wanted =
            isWanted ? try await Self.networks(of: docker.services(), among: docker.overlayNetworks()) : []
        guard let anchor = try await docker.anchor() else {
            // Without networks at first: a new service starts on all hosts at once, an update on one after the other.
            if !wanted.isEmpty { try await docker.create(service: Self.spec(networks: [])) }
            return
        }
        if wanted.isEmpty {
            try await docker.remove(service: anchor.id)
        } else if anchor.networks != wanted {
            try await docker.change(service: anchor.id) { $0 = Self.spec(networks: wanted) }
        }
    }

    /// Those of services that move between hosts. One that was given few addresses keeps them for its tasks.
    static func networks(of services: [Docker.Service], among overlays: [Docker.Network]) -> Set<String> {
        let moving = services.filter { $0.spec.labels?[Labels.estate] != nil && $0.spec.mode?.replicated != nil }
        let roomy = overlays.filter { network in
            network.subnets.allSatisfy { $0.contains(":") || Int($0.splitBytes(at: "/").last ?? "") ?? 32 <= 24 }
        }
        return Set(roomy.map(\.id)).intersection(moving.flatMap(\.networks))
    }

    private static let program = "/usr/bin/sleep"

    static func spec(networks: Set<String>) -> JSONValue {
        let container: JSONValue = [
            "Image": .string(Docker.Anchor.image), "Command": [.string(program), "infinity"],
            "User": "65534:65534", "ReadOnly": true, "CapabilityDrop": ["ALL"], "StopSignal": "SIGKILL",
            // It would else lead from each stack's network into all others.
            "Sysctls": ["net.ipv4.ip_forward": "0"],
        ]
        return [
            "Name": .string(Docker.Anchor.name), "Mode": ["Global": [:]], "EndpointSpec": ["Mode": "dnsrr"],
            "UpdateConfig": ["Parallelism": 1, "Order": "start-first", "FailureAction": "continue"],
            "TaskTemplate": [
                "ContainerSpec": container, "RestartPolicy": ["Condition": "any", "Delay": 10_000_000_000],
                "Networks": .array(networks.sorted().map { ["Target": .string($0)] }),
            ],
        ]
    }
}

extension Docker.Service {
    fileprivate var networks: Set<String> { Set(spec.taskTemplate?.networks?.compactMap(\.["Target"].text) ?? []) }
}
