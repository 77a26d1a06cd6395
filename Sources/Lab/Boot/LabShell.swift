import FoundationEssentials
import Hosts
import Planning

/// Implements `trivet lab shell`, which works even if the host's network or SSH server is down.
package enum LabShell {
    /// Replaces this process with a command that runs inside the host. It returns only by throwing.
    package static func enter(_ host: LabHost, of lab: Lab, _ words: [String]) async throws -> Never {
        let power = lab.power(of: host, paths: LabPaths())
        guard let pid = try await power.process(of: host) else {
            throw Failure(.invalid, "the host is off", host: host.name, next: "trivet lab start \(host.name)")
        }
        let term = ProcessInfo.processInfo.environment["TERM"] ?? "dumb"
        try ProcessReplacement.become(power.shell(on: host, process: pid, words: words, term: term))
    }

    /// Returns the `nsenter` arguments that run `words` with a clean environment, or a login shell if `words` is empty.
    package static func arguments(_ pid: Int32, _ words: [String], term: String) -> [String] {
        let path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        return ["--target", String(pid), "--all", "env", "-i", "HOME=/root", "USER=root", "TERM=\(term)", path]
            + (words.isEmpty ? ["/bin/bash", "--login"] : words)
    }
}

extension Lab {
    /// Looks up lab hosts by name.
    ///
    /// - Throws: ``Failure`` with the list of valid names if a name is unknown.
    package func hosts(named names: [String]) throws -> [LabHost] {
        try names.map { name in
            guard let host = members.first(where: { $0.name == name }) else {
                throw Failure(
                    .invalid,
                    "the lab \(self.name) has no host `\(name)`",
                    next: "use one of its hosts: \(hosts.joined(separator: ", "))"
                )
            }
            return host
        }
    }
}
