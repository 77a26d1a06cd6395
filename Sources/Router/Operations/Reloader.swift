import Logging
import NIOCore
import RouterProtocol
import ServiceLifecycle
import UnixSignals

/// Reloads the router's settings on SIGHUP. If the file is invalid, the previous settings stay in effect.
struct Reloader: Service {
    let path: String
    let workers: RouterWorkers
    let fleet: ClusterMembership
    let config: CurrentSettings
    let logger: Logger

    func run() async throws {
        let signals = await UnixSignalsSequence(trapping: .sighup)
        for await _ in signals.cancelOnGracefulShutdown() { reload() }
    }

    func reload() {
        do {
            let rules = try LoadedRouterSettings(try RouterSettings.read(path))
            config.put(rules)
            for worker in workers.all { worker.eventLoop.execute { worker.value.obey(rules) } }
            fleet.adopt(rules.settings)
            logger.info("settings reloaded")
        } catch {
            logger.error(
                "router settings reload failed, keeping the previous settings",
                metadata: ["file": "\(path)", "problem": "\(error)"]
            )
        }
    }
}
