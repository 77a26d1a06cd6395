package import EngineTypes
package import Estate
package import Planning

/// One change to the Cloudflare Tunnel setup, made through the API or on a host.
package enum TunnelAction: ClusterAction, Equatable {
    case make(String)
    case rotate(String)
    /// Disconnects a connector that belongs to no host of the estate.
    case disconnectConnector(String)
    case protect(ProtectedName)
    case configure
    case connect(String)
    case open(String)
    case close(Cloudflare.NetworkRoute)
    /// Points a host name at the tunnel, replacing its existing DNS records.
    case point(String, instead: [Cloudflare.Record])
    case remove(Cloudflare.Record)
    case unprotect(Cloudflare.AccessApplication)
    case delete(Cloudflare.Tunnel)

    package var id: String {
        switch self {
        case .make: "make tunnel"
        case .rotate: "rotate secret"
        case .disconnectConnector(let connector): "send away \(connector)"
        case .protect(let name): "protect \(name.hostName)"
        case .configure: "configure tunnel"
        case .connect(let host): "connect \(host)"
        case .open(let network): "open \(network)"
        case .close(let route): "close \(route.network)"
        case .point(let name, _): "point \(name)"
        case .remove(let record): "remove \(record.name)"
        case .unprotect(let application): "unprotect \(application.domain ?? "")"
        case .delete: "delete tunnel"
        }
    }

    package var host: String? { if case .connect(let host) = self { host } else { nil } }

    package var change: Change {
        switch self {
        case .make(let name): Change(.create, "create the tunnel \(name) at Cloudflare")
        case .rotate:
            Change(.change, "give the tunnel a new secret", details: ["hosts receive it one at a time"])
        case .disconnectConnector(let connector):
            Change(
                .remove,
                "disconnect the connector \(connector), which belongs to no host",
                details: ["if it reconnects, someone else has the tunnel's secret: run `trivet edge rotate`"]
            )
        case .protect(let name):
            Change(.change, "\(name.hostName): require a login and allow only \(name.people.joined(separator: ", "))")
        case .configure: Change(.change, "configure the tunnel's ingress rules")
        case .connect: Change(.change, "connect to Cloudflare")
        case .open(let network): Change(.create, "let laptops with Cloudflare's client reach \(network)")
        case .close(let route): Change(.remove, "remove access to \(route.network) through the tunnel")
        case .point(let name, let old): Self.point(name, old)
        case .remove(let record):
            Change(.remove, "remove the DNS record for \(record.name)", details: ["its route was removed"])
        case .unprotect(let application): Change(.remove, "\(application.domain ?? ""): stop requiring a login")
        case .delete(let tunnel): Change(.remove, "delete the tunnel \(tunnel.name) at Cloudflare")
        }
    }

    /// Whether the state must be read again after this action. Later actions need IDs that Cloudflare assigns, and
    /// hosts connect one at a time.
    package var changesCluster: Bool {
        switch self {
        case .make, .rotate, .protect, .connect: true
        default: false
        }
    }

    private static func point(_ name: String, _ old: [Cloudflare.Record]) -> Change {
        let words = old.map { "\($0.type) \($0.content)" }.joined(separator: ", ")
        guard !old.isEmpty else { return Change(.create, "\(name) → this estate") }
        return Change(
            .change,
            "\(name) → this estate",
            details: ["was \(words)"],
            caution: old.contains { $0.comment?.hasPrefix("trivet:") != true } ? "\(name) points elsewhere now" : nil
        )
    }
}
