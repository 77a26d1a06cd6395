import Hummingbird
import NIOCore
import Systems

/// The host whose agent gives an order over the network, by the certificate that it has shown. It speaks for its own host alone: a thief of
/// one host's certificate disturbs that host, and no other.
enum Sender {
    /// The names in the certificate; nil for what arrives on this host's own socket.
    @TaskLocal static var names: [String]?

    static func isHost(_ name: String) -> Bool {
        guard let names else { return true }
        // Certificates of format 1 are called after their host.
        return names.contains(AgentSettings.Peer(name: name, address: "").certifiedName) || names.contains(name)
    }

    /// Of its host; empty for one that is in the estate no more.
    static func address(in settings: AgentSettings) -> String {
        names == nil ? settings.address : settings.peers.first { isHost($0.name) }?.address ?? ""
    }
}

/// Answers as the router does, which learns who sends an order.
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
