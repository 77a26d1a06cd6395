import FoundationEssentials
import Glibc
import Logging
import NIOCore
import NIOPosix
import RouterProtocol
import ServiceLifecycle

/// The entry point of the database router, a proxy on each host between applications and the MariaDB members.
package enum RouterMain {
    package struct Misconfigured: Error, CustomStringConvertible {
        package var description: String
    }

    /// Runs the router until it has received SIGTERM or SIGINT and drained its sessions.
    package static func run(settingsPath: String) async throws {
        let settings = try read(settingsPath)
        let logger = Logger(label: "trivet-router") { StreamLogHandler.standardError(label: $0) }
        let cores = System.coreCount
        let group = MultiThreadedEventLoopGroup(numberOfThreads: settings.threads ?? min(4, cores))
        let router = try RouterAssembly(settings: settings, path: settingsPath, group: group, logger: logger)
        try await router.run()
        try await group.shutdownGracefully()
    }

    static func read(_ path: String) throws -> RouterSettings {
        do {
            return try RouterSettings.read(path)
        } catch {
            throw Misconfigured(description: "cannot load the router's settings \(path): \(error); run `trivet apply`")
        }
    }
}
