import Escaping
package import Planning

/// An address and port at which the old server serves a site.
package struct OldListener: Sendable, Equatable {
    package static let loopback = "127.0.0.1"

    package var address: String
    package var port: Int

    package init(address: String = OldListener.loopback, port: Int) {
        self.address = address
        self.port = port
    }

    /// Whether the port is 443, or a variant of it such as 8443.
    package var isSecure: Bool { port % 1000 == 443 }

    /// Returns the IPv4 listeners of the web servers in the output of `ss -ltnp`, with the lowest port first. If there
    /// are none, it returns the standard ports, which a container may publish without a listening process.
    package static func all(in sockets: String, of servers: [String]) -> [OldListener] {
        let found = sockets.splitBytes(atAnyOf: "\n").compactMap { (line: String) -> OldListener? in
            let words = line.splitBytes(atAnyOf: " \t")
            guard words.count > 3, servers.contains(where: { line.containsBytes("(\"\($0)\",") }),
                let port = UInt16(words[3].bytes(after: ":") ?? "")
            else { return nil }
            let address = words[3].bytes(before: ":")
            return OldListener(address: address != "0.0.0.0" && isIPv4(address) ? address : loopback, port: Int(port))
        }
        return found.isEmpty ? [OldListener(port: 80), OldListener(port: 443)] : found.sorted { $0.port < $1.port }
    }

    package static func isIPv4(_ text: String) -> Bool {
        let parts = text.splitBytes(at: ".", keepingEmpty: true)
        return parts.count == 4 && parts.allSatisfy { UInt8($0) != nil }
    }

    /// Returns the command that sends a request on the old server itself.
    ///
    /// The connection starts at the visitor's address, so that pages for `localhost` stay as closed as for a visitor.
    package func command(for request: PageRequest) -> Command {
        var options = ["--connect-to", "::\(address):\(port)", "--interface", request.visitor]
        if !isSecure, request.scheme == "https" { options += ["-H", "X-Forwarded-Proto: https"] }
        return PageRequest.curl(options + ["\(isSecure ? "https" : "http")://\(request.host)\(request.path)"])
    }

    /// Returns a command that succeeds if this listener has a certificate for the name.
    package func certificateCheck(for name: String) -> Command {
        let script = #"""
            timeout 10 openssl s_client -connect "$0" -servername "$1" < /dev/null |
                openssl x509 -noout -checkhost "$1" | grep -q 'does match'
            """#
        return Command("sh", ["-c", script, "\(address):\(port)", name])
    }
}

extension MovePlan {
    /// Returns the command that prints the IP addresses of a service's containers on the old server.
    package func addressLookup(of service: String) -> Command {
        let all = containers.keys.sorted()
        let named = all.filter { $0.containsBytes(service) }
        let format = "{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}"
        return Command("docker", ["inspect", "--format", format, "--"] + (named.isEmpty ? all : named))
    }
}
