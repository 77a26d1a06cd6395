import Engines
import Escaping
import Estate
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Maintains the anchor, an idle global service that keeps every host attached to the services' overlay networks. A
/// host then need not join a network during a failover. Docker keeps a host in a network only while a container on it
/// uses that network. See docs/internals/failover.md.
struct AnchorController: Service {
    let context: AgentContext

    private var docker: Docker.Client { context.docker }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await context.leader.run("maintaining the anchor service, without which failovers take longer") {
                try await context.table.waitForNextCheck(.seconds(5))
            } leading: {
                try await unlessDockerIsDown {
                    try await makeImage()
                    if await isSafeToUpdate { try await reconcile() }
                }
            } following: {
                await context.logger.attempt("building the anchor image") { try await unlessDockerIsDown(makeImage) }
            }
        }
    }

    /// Ignores errors from a Docker that is down or has no quorum, because `trivet status` already reports that.
    private func unlessDockerIsDown(_ body: () async throws -> Void) async throws {
        do { try await body() } catch let failure as Docker.Failure
            where [.unreachable, .timedOut, .notManager].contains(failure.code)
        {}
    }

    /// Whether the estate has at least three hosts. Smaller estates have no fast failover, so they need no anchor.
    private var isWanted: Bool { context.peers.all.count > 1 }

    /// Whether the anchor service may be updated now. It must not join overlay networks at the same time as other
    /// tasks, so it waits while an update, an apply or a host failure is in progress.
    private var isSafeToUpdate: Bool {
        get async {
            await context.table.lastReading()?.isUpdating == false && context.suspects.current.isEmpty
                && ApplyLock.holder == nil
        }
    }

    /// Builds the anchor image from the host's `sleep` binary and its libraries, if the image is missing.
    private func makeImage() async throws {
        guard isWanted, try await docker.config(image: Docker.Anchor.image) == nil else { return }
        let script = #"files=$(ldd "$1" | grep -o '/[^ ]*') && tar -ch "$1" $files | docker import - "$2""#
        try await Shell.check(Command("sh", ["-c", script, "-", Self.program, Docker.Anchor.image], timeout: 60))
    }

    private func reconcile() async throws {
        let wanted =
            isWanted ? try await Self.networks(of: docker.services(), among: docker.overlayNetworks()) : []
        guard let anchor = try await docker.anchor() else {
            // Add the networks later: a new service starts on all hosts at once, but an update goes host by host.
            if !wanted.isEmpty { try await docker.create(service: Self.spec(networks: [])) }
            return
        }
        if wanted.isEmpty {
            try await docker.remove(service: anchor.id)
        } else if anchor.networks != wanted {
            try await docker.change(service: anchor.id) { $0 = Self.spec(networks: wanted) }
        }
    }

    /// Returns the networks of the estate's replicated services. It skips subnets smaller than /24, which need their
    /// addresses for tasks.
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
            // Turn IP forwarding off, or this container would route between the networks of different stacks.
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
