import Glibc
import Hosts
import Hummingbird
import Logging
import Timeouts

/// Serves the volume driver on Docker's plugin socket. If another process, such as ``FallbackVolumeDriver``, replaces the
/// socket, this binds the path again.
struct PluginListener: CancellableService {
    let path: String
    let plugin: VolumePlugin
    let logger: Logger

    func work() async {
        while !Task.isCancelled {
            await serve()
            guard (try? await TaskClock.sleep(for: .milliseconds(500))) != nil else { return }
        }
    }

    /// Serves requests until the socket is removed or replaced.
    private func serve() async {
        let (running, isRunning) = AsyncStream<Void>.makeStream()
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                do {
                    try await application { isRunning.yield() }.run()
                } catch is CancellationError {
                } catch {
                    logger.warning(
                        "the volume driver cannot listen yet; retrying",
                        metadata: ["where": "\(path)", "problem": "\(error)"]
                    )
                }
            }
            group.addTask {
                for await _ in running { return await watch() }
            }
            await group.next()
            group.cancelAll()
        }
    }

    private func application(
        onRunning: @escaping @Sendable () -> Void
    ) -> Application<RouterResponder<BasicRequestContext>> {
        var quiet = logger
        quiet.logLevel = .critical
        return Application(
            router: plugin.router(),
            configuration: .init(address: .unixDomainSocket(path: path)),
            onServerRunning: { _ in
                _ = unsafe chmod(path, 0o600)
                onRunning()
            },
            logger: quiet
        )
    }

    private func watch() async {
        let own = socketIdentity
        while socketIdentity == own {
            guard (try? await SharedTimer.wait()) != nil else { return }
        }
        logger.notice("the volume driver's socket was replaced", metadata: ["where": "\(path)"])
    }

    /// Distinguishes the socket file from a later one at the same path. It is nil if there is no socket.
    private var socketIdentity: FileStamp? { FileStamp(path).flatMap { $0.isSocket ? $0 : nil } }
}
