import FoundationEssentials
import Planning

/// Finds this host's SSH ports and the operator's address, so that the firewall keeps allowing them.
enum SSHServer {
    /// The SSH connection that this process descends from.
    struct Connection: Equatable {
        var client: String
        var serverPort: Int
    }

    /// Reads `SSH_CONNECTION` from the environment of a process or its ancestors, because `sudo` removes the variable.
    static func connection(of process: String = "self", processes: String = "/proc") -> Connection? {
        var process = process
        // A process has few ancestors. The bound only guards against a cycle while processes end.
        for _ in 0..<64 {
            let environment = (HostFile.text("\(processes)/\(process)/environ") ?? "").split(separator: "\0")
            if let found = environment.lazy.compactMap(connection).first { return found }
            let status = (HostFile.text("\(processes)/\(process)/status") ?? "").split(whereSeparator: \.isNewline)
            guard let parent = status.first(where: { $0.hasPrefix("PPid:") })?.filter(\.isNumber) else { return nil }
            process = String(parent)
        }
        return nil
    }

    /// Reads `SSH_CONNECTION=fe80::1%eth0 50000 fe80::2%eth0 22`.
    private static func connection(in variable: Substring) -> Connection? {
        let name = "SSH_CONNECTION="
        let words = variable.dropFirst(name.count).split(separator: " ")
        guard variable.hasPrefix(name), words.count == 4, let port = Int(words[3]) else { return nil }
        return Connection(client: String(words[0].prefix { $0 != "%" }), serverPort: port)
    }

    /// The ports in the settings of sshd, or of the socket by which systemd starts it.
    static func configuredPorts() async -> Set<Int> {
        let script = """
            /usr/sbin/sshd -T
            [ ! -e /etc/systemd/system/sockets.target.wants/ssh.socket ] || systemctl show -p Listen ssh.socket
            """
        return ports(in: (try? await Shell.run(Command("sh", ["-c", script], timeout: 10)))?.lines ?? [])
    }

    /// Reads lines such as `listenaddress [::]:2222` and `Listen=0.0.0.0:2222 (Stream)`.
    static func ports(in lines: [String]) -> Set<Int> {
        let listeners = lines.filter { $0.hasPrefix("listenaddress ") || $0.hasPrefix("Listen=") }
        return Set(
            listeners.compactMap { line in line.split(separator: ":").last.flatMap { Int($0.prefix(while: \.isNumber)) }
            }
        )
    }
}
