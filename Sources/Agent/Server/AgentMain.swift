import AsyncHTTPClient
import Engines
import FoundationEssentials
import Glibc
import Logging
import NIOCore
import ServiceLifecycle
import Systems
import Timeouts

/// The entry point of the agent, which runs on every host. It watches Docker, configures Caddy and serves the status
/// API.
package enum AgentMain {
    package struct Misconfigured: Error, CustomStringConvertible {
        package var description: String
    }

    /// Runs the agent until it receives SIGTERM or SIGINT.
    package static func run(settingsPath: String, version: String) async throws {
        // Keep the agent's files private: its socket, its journal and the saved routing table.
        umask(0o077)
        // One event loop is enough. A thread per core would only waste memory.
        NIOSingletons.groupLoopCountSuggestion = 1
        NIOSingletons.blockingPoolThreadCountSuggestion = 1
        let settings = try read(settingsPath)
        TimeoutFactor.raise(to: settings.timeoutFactor ?? 1)
        let paths = AgentPaths()
        try prepareDirectories(paths)
        let http = HTTPClient(configuration: try configuration(paths, settings))
        do {
            try await serve(settings: settings, paths: paths, http: http, version: version)
            try await http.shutdown()
        } catch {
            try? await http.shutdown()
            throw error
        }
    }

    /// Runs ``FallbackResolver`` until a signal ends the process.
    package static func runFallbackResolver() async throws {
        NIOSingletons.groupLoopCountSuggestion = 1
        NIOSingletons.blockingPoolThreadCountSuggestion = 1
        let settings = try read(HostPaths.agentSettings)
        let paths = AgentPaths()
        let http = HTTPClient(configuration: try configuration(paths, settings))
        // The short timeout keeps an unreachable peer from using up the lease of the other hosts' tasks.
        let peers = Peers(all: Peers(settings: settings, http: http).all, http: http, deadline: .milliseconds(300))
        let docker = Docker.Client(http: http, socket: paths.docker, roster: settings.roster)
        let tasks = LastKnownTasks(store: TableStore(path: paths.table), docker: docker, peers: peers)
        try? await FallbackResolver(socketNote: paths.resolverNote, tasks: tasks, logger: Logger.agent).run()
        try await http.shutdown()
    }

    private static func read(_ path: String) throws -> AgentSettings {
        guard let data = FileManager.default.contents(atPath: path) else {
            throw Misconfigured(description: "the agent's settings \(path) cannot be read; run `trivet apply`")
        }
        do {
            return try JSONDecoder().decode(AgentSettings.self, from: data)
        } catch {
            throw Misconfigured(
                description:
                    "the agent's settings \(path) are not valid (\(error)); run `trivet apply` to rewrite them"
            )
        }
    }

    private static func prepareDirectories(_ paths: AgentPaths) throws {
        for path in [paths.socket, paths.journal, paths.table, paths.plugin] {
            let directory = URL(filePath: path).deletingLastPathComponent().path
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            _ = unsafe chmod(directory, 0o755)
        }
    }

    private static func configuration(_ paths: AgentPaths, _ settings: AgentSettings) throws -> HTTPClient.Configuration
    {
        var configuration = HTTPClient.Configuration(tlsConfiguration: try AgentTLS.client(paths))
        // Connect to peers by name, so that TLS verifies that each address presents the right agent's certificate.
        for peer in settings.peers { configuration.dnsOverride[peer.certifiedName] = peer.address }
        configuration.timeout.connect = TimeAmount(TimeoutFactor.stretch(Duration.seconds(2)))
        configuration.connectionPool.idleTimeout = .seconds(60)
        // Report a refused connection immediately. Callers have their own retry intervals.
        configuration.connectionPool.retryConnectionEstablishment = false
        // Allow many connections, because each followed log holds its own connection to Docker's socket.
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 256
        configuration.redirectConfiguration = .disallow
        configuration.decompression = .disabled
        configuration.httpVersion = .http1Only
        return configuration
    }

    private static func serve(
        settings: AgentSettings,
        paths: AgentPaths,
        http: HTTPClient,
        version: String
    ) async throws {
        let older = LegacyCertificatePeers(path: paths.olderPeers)
        let assembly = try AgentAssembly(
            settings: settings,
            paths: paths,
            http: http,
            older: older,
            tls: try AgentTLS.server(paths, older: older),
            readers: settings.alertmanagers == nil ? nil : try AgentTLS.server(paths, for: MonitoringSystem.name),
            version: version
        )
        let boot = BootRecord(path: paths.boot)
        if let event = boot.noteStart(of: settings.host) {
            await assembly.journal.note(what: event.what, subject: event.subject, detail: event.detail)
        }
        let cause = AgentStops(host: settings.host).lastCause.map { "; the previous agent ended: \($0)" } ?? ""
        await assembly.journal.note(
            what: JournalEntry.What.agentStarted,
            subject: settings.host,
            detail: "version \(version)\(cause)"
        )
        var configuration = ServiceGroupConfiguration(
            services: assembly.services.map { .init(service: $0) },
            logger: assembly.logger
        )
        // Limit the graceful shutdown, because followed logs and open peer connections would delay it.
        configuration.maximumGracefulShutdownDuration = .milliseconds(500)
        try await Signals.run(ServiceGroup(configuration: configuration)) { boot.noteStop() }
    }
}
