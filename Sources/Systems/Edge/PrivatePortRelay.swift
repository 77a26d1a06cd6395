import Estate
import Planning

/// Forwards private ports to their services. systemd accepts each connection, and starts an unprivileged script that
/// asks the agent for the current tasks. See docs/internals/edge.md, "Private ports".
package enum PrivatePortRelay {
    private static let user = "trivet-port"
    private static let script = "/etc/trivet/relay.sh"
    private static let units = "/etc/systemd/system"
    private static let resolverPort = 9741

    /// Returns the path of the unit file that makes a host listen on a private port.
    package static func socketFile(for port: Int) -> String { "\(units)/\(socketName(port))" }

    private static func socketName(_ port: Int) -> String { "trivet-port-\(port).socket" }

    static func resources(of estate: Estate) -> [Resource] {
        guard !estate.privatePorts.isEmpty else { return [] }
        let text = String(decoding: PackageResources.relay_sh, as: UTF8.self)
        var all: [Resource] = [
            .packages(Packages("private-ports", ["socat"])), .user(User(user)), .file(File(script, SealedText(text))),
        ]
        for port in estate.privatePorts.map(\.number) {
            let socket = socketFile(for: port)
            let alternative = "choose a private port that no program or running service uses"
            all.append(.file(File("\(units)/trivet-port-\(port)@.service", SealedText(serviceUnit(port, estate)))))
            all.append(.file(File(socket, SealedText(socketUnit(port, estate)))))
            all.append(.unit(Unit(socketName(port), watches: [socket], alternative: alternative)))
        }
        return all
    }

    /// Answers the script's query, such as `port 2222`, with one line of addresses. Returns nil for any other datagram.
    static func answer(_ query: [UInt8], from table: RoutingTable) -> [UInt8]? {
        let prefix = "port ".utf8
        guard query.starts(with: prefix), let port = Int(String(decoding: query.dropFirst(prefix.count), as: UTF8.self))
        else { return nil }
        let route = table.routes.first { PrivatePort.number(inRouteName: $0.host) == port }
        let addresses: [String] = (route?.upstreams ?? []).prefix(12).map { "\($0.address):\($0.port)" }
        return Array("\(addresses.joined(separator: " "))\n".utf8)
    }

    /// Returns the socket unit. It has no trigger limit, because systemd would close the port for good after a burst of
    /// connections.
    private static func socketUnit(_ port: Int, _ estate: Estate) -> String {
        """
        [Unit]
        Description=Trivet's private port \(port)

        [Socket]
        ListenStream=\(estate.network.service):\(port)
        FreeBind=yes
        Accept=yes
        NoDelay=yes
        KeepAlive=yes
        MaxConnections=128
        TriggerLimitIntervalSec=0

        [Install]
        WantedBy=sockets.target

        """
    }

    private static func serviceUnit(_ port: Int, _ estate: Estate) -> String {
        """
        [Unit]
        Description=Connection to Trivet's private port \(port)
        CollectMode=inactive-or-failed

        [Service]
        ExecStart=/bin/bash \(script) \(port) \(resolverPort) \(estate.timeoutFactor)
        User=\(user)
        StandardInput=socket
        StandardOutput=journal
        StandardError=journal
        SyslogIdentifier=trivet-port
        \(Sandbox.unprivileged)

        """
    }
}

extension RouteStatus {
    /// The number of the private port, or nil for an HTTP route.
    package var privatePort: Int? { PrivatePort.number(inRouteName: host) }
}
