@unsafe @preconcurrency import Glibc
import Hosts
import Hummingbird
import Logging
import NIOCore

/// A request, and the end of the connection that it came by.
struct Visit: RequestContext {
    var coreContext: CoreRequestContextStorage
    let peer: SocketAddress?

    init(source: ApplicationRequestContextSource) {
        coreContext = CoreRequestContextStorage(source: source)
        peer = source.channel.remoteAddress
    }
}

/// Lets in the person who started the console, by the kernel's word: other users of this machine reach its port as well.
struct OwnPeople: RouterMiddleware {
    let port: Int

    @concurrent func handle(
        _ request: Request,
        context: Visit,
        next: @concurrent (Request, Visit) async throws -> Response
    ) async throws -> Response {
        let table = HostFile.text("/proc/net/tcp") ?? ""
        guard let owner = context.peer?.port.flatMap({ LocalVisitors.owner(of: $0, to: port, in: table) }),
            Self.own.contains(owner)
        else {
            return ConsoleServer.refusal
        }
        return try await next(request, context)
    }

    /// Who became root for it has their browser all the same.
    private static let own: Set<Int> = {
        let before = unsafe getenv("SUDO_UID").flatMap { unsafe Int(String(cString: $0)) }
        return Set([Int(getuid()), before].compactMap(\.self))
    }()
}
