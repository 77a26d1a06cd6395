import AgentAPI
import Logging
import ServiceLifecycle
import Systemd
import Timeouts

/// Tells systemd that the agent does its work. When that stops, systemd restarts the agent.
struct Watchdog: Service {
    /// A starting agent asks for more time for this long. One that is not ready by then is stuck, not slow.
    private static let longestStart = Duration.seconds(300)
    private static let startPause = Duration.milliseconds(200)

    let isAlive: @Sendable () async -> Bool
    /// Half the time after which systemd restarts a silent agent.
    let interval: Duration
    let tell: @Sendable (String) -> Void
    let logger: Logger
    var wait: @Sendable (Duration) async throws -> Void = { try await Beat.wait($0) }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            try? await awaitReadiness()
            try? await keepReporting()
        }
        tell("STOPPING=1")
    }

    /// A slow host gets more time as long as the agent keeps trying, so that a start that is nearly done is not thrown away.
    func awaitReadiness() async throws {
        let start = ContinuousClock.now
        while await !isAlive() {
            if .now - start < Self.longestStart { tell("EXTEND_TIMEOUT_USEC=60000000") }
            try await wait(Self.startPause)
        }
        tell("READY=1\nWATCHDOG=1")
    }

    /// A failed check is repeated at once. Waiting a whole interval would let a single slow answer end the agent.
    func keepReporting() async throws {
        while true {
            try await wait(interval)
            while await !isAlive() {
                logger.error("the agent does not do its work")
                try await wait(.seconds(1))
            }
            tell("WATCHDOG=1")
        }
    }
}

extension Watchdog {
    init(keeper: TableKeeper, client: AgentClient, environment: [String: String], logger: Logger) {
        self.init(
            isAlive: {
                // The longest pass over a Docker that does not answer takes three deadlines.
                guard await .now - keeper.lastPass < TimeoutFactor.stretch(Duration.seconds(60)) else { return false }
                return (try? await client.get(StatusAPI.health)) != nil
            },
            interval: ServiceManager.watchdogInterval(environment) ?? .seconds(10),
            tell: { ServiceManager.tell($0, environment: environment) },
            logger: logger
        )
    }
}
