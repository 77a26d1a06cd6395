package import EngineTypes
package import Estate
package import Planning

/// One thing done at Cloudflare, or on a host for it.
package enum TunnelAction: ClusterAction, Equatable {
    case make(String)
    case rotate(String)
    /// A connector that no host of the estate has.
    case sendAway(String)
    case protect(ProtectedName)
    case configure
    case connect(String)
    case open(String)
    case close(Cloudflare.NetworkRoute)
    /// A new record, in place of what the name has.
    case point(String, instead: [Cloudflare.Record])
    case remove(Cloudflare.Record)
    case unprotect(Cloudflare.AccessApplication)
    case delete(Cloudflare.Tunnel)

    package var id: String {
        switch self {
        case .make: "make tunnel"
        case .rotate: "rotate secret"
        case .sendAway(let connector): "send away \(connector)"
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
        case .make(let name): Change(.create, "make the tunnel \(name) at Cloudflare")
        case .rotate:
            Change(.change, "give the tunnel a new secret", details: ["hosts get it one after the other"])
        case .sendAway(let connector):
            Change(
                .remove,
                "send away the connector \(connector), which no host has",
                details: ["where it comes back somebody else has the tunnel's secret: `trivet edge rotate`"]
            )
        case .protect(let name):
            Change(.change, "\(name.hostName): let in \(name.people.joined(separator: ", ")) alone, after a login")
        case .configure: Change(.change, "tell the tunnel where requests go")
        case .connect: Change(.change, "connect to Cloudflare")
        case .open(let network): Change(.create, "let laptops with Cloudflare's client reach \(network)")
        case .close(let route): Change(.remove, "let laptops reach \(route.network) no more")
        case .point(let name, let old): Self.point(name, old)
        case .remove(let record):
            Change(.remove, "\(record.name) leads nowhere any more", details: ["its route was removed"])
        case .unprotect(let application): Change(.remove, "\(application.domain ?? ""): ask for no login any more")
        case .delete(let tunnel): Change(.remove, "delete the tunnel \(tunnel.name) at Cloudflare")
        }
    }

    /// What comes after needs numbers that only Cloudflare gives, or the next host waits for this one.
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
            caution: old.contains { $0.comment?.hasPrefix("trivet:") != true } ? "\(name) leads elsewhere today" : nil
        )
    }
}
