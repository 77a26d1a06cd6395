@unsafe @preconcurrency import Glibc
import Hosts
import Hummingbird
import Logging
import NIOCore

/// A request context that includes the client's socket address.
struct ConsoleRequestContext: RequestContext {
    var coreContext: CoreRequestContextStorage
    let peer: SocketAddress?

    init(source: ApplicationRequestContextSource) {
        coreContext = CoreRequestContextStorage(source: source)
        peer = source.channel.remoteAddress
    }
}

/// Rejects connections from other users of this machine. The kernel's TCP table identifies each connection's owner.
struct SameUserMiddleware: RouterMiddleware {
    let port: Int

    @concurrent func handle(
        _ request: Request,
        context: ConsoleRequestContext,
        next: @concurrent (Request, ConsoleRequestContext) async throws -> Response
    ) async throws -> Response {
        let table = HostFile.text("/proc/net/tcp") ?? ""
        guard let owner = context.peer?.port.flatMap({ LocalSessions.owner(of: $0, to: port, in: table) }),
            Self.own.contains(owner)
        else {
            return ConsoleServer.refusal
        }
        return try await next(request, context)
    }

    /// The allowed UIDs. Under sudo they include the original user, who owns the browser.
    private static let own: Set<Int> = {
        let before = unsafe getenv("SUDO_UID").flatMap { unsafe Int(String(cString: $0)) }
        return Set([Int(getuid()), before].compactMap(\.self))
    }()
}
