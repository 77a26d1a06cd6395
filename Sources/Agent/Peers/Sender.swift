import Hummingbird
import NIOCore
import Systems

/// Identifies the host that sent the current request, by its client certificate. An agent may act only for its own
/// host, so a stolen certificate affects no other host.
enum Sender {
    /// The DNS names in the client certificate, or nil for a request on the local socket.
    @TaskLocal static var names: [String]?

    static func isHost(_ name: String) -> Bool {
        guard let names else { return true }
        // Legacy (format 1) certificates contain the plain host name.
        return names.contains(AgentSettings.Peer(name: name, address: "").certifiedName) || names.contains(name)
    }

    /// Returns the sending host's private address, or an empty string if that host has left the estate.
    static func address(in settings: AgentSettings) -> String {
        names == nil ? settings.address : settings.peers.first { isHost($0.name) }?.address ?? ""
    }
}

/// Wraps the router, and sets ``Sender/names`` from the client certificate for every request other than GET.
struct SenderResponder: HTTPResponder {
    struct Context: InitializableFromSource {
        let channel: any Channel
        let basic: BasicRequestContext

        init(source: ApplicationRequestContextSource) {
            channel = source.channel
            basic = BasicRequestContext(source: source)
        }
    }

    let router: RouterResponder<BasicRequestContext>

    @concurrent func respond(to request: Request, context: Context) async throws -> Response {
        guard request.method != .get else { return try await router.respond(to: request, context: context.basic) }
        let names = try await AgentTLS.names(of: context.channel)
        return try await Sender.$names.withValue(names) {
            try await router.respond(to: request, context: context.basic)
        }
    }
}
