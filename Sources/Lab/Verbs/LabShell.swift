import FoundationEssentials
import Hosts
import Planning

/// A way into a host that needs neither its network nor its SSH.
package enum LabShell {
    /// Becomes the command inside the host; only a failure returns.
    package static func enter(_ host: LabHost, of lab: Lab, _ words: [String]) async throws -> Never {
        let power = lab.power(of: host, paths: LabPaths())
        guard let pid = try await power.process(of: host) else {
            throw Failure(.invalid, "the host is off", host: host.name, next: "trivet lab start \(host.name)")
        }
        let term = ProcessInfo.processInfo.environment["TERM"] ?? "dumb"
        try Successor.become(power.shell(on: host, process: pid, words: words, term: term))
    }

    /// A login shell when there is no command; the operator's own environment stays outside.
    package static func arguments(_ pid: Int32, _ words: [String], term: String) -> [String] {
        let path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        return ["--target", String(pid), "--all", "env", "-i", "HOME=/root", "USER=root", "TERM=\(term)", path]
            + (words.isEmpty ? ["/bin/bash", "--login"] : words)
    }
}

extension Lab {
    /// The hosts of these names.
    ///
    /// - Throws: ``Failure`` that names the lab's hosts when one is not among them.
    package func hosts(named names: [String]) throws -> [LabHost] {
        try names.map { name in
            guard let host = members.first(where: { $0.name == name }) else {
                throw Failure(
                    .invalid,
                    "the lab \(self.name) has no host `\(name)`",
                    next: "its hosts are \(hosts.joined(separator: ", "))"
                )
            }
            return host
        }
    }
}
