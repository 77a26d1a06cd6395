/// One of Swarm's placement constraints, such as `node.labels.disk == ssd`.
package struct Constraint: Sendable {
    package var key: String
    package var value: String
    private var isEqual: Bool

    /// Parses a constraint, or returns nil if Swarm would reject it.
    package init?(_ text: String) {
        guard let cut = text.firstRange(of: "==") ?? text.firstRange(of: "!=") else { return nil }
        func trimmed(_ text: Substring) -> String { text.split(separator: " ").joined(separator: " ") }
        key = trimmed(text[..<cut.lowerBound])
        value = trimmed(text[cut.upperBound...])
        isEqual = text[cut] == "=="
        guard !key.isEmpty, !value.isEmpty, !value.contains(where: "\"'=!".contains) else { return nil }
    }

    /// The node label that the constraint tests, if any.
    package var label: String? { key.lowercased().hasPrefix("node.labels.") ? String(key.dropFirst(12)) : nil }

    package var testsHostname: Bool { key.lowercased() == "node.hostname" }
    package var text: String { "\(key)\(isEqual ? "==" : "!=")\(value)" }

    /// Lets `node.hostname` name a host as the estate file does. A real hostname wins, because Swarm has always
    /// matched it.
    package func translated(hostnames: [String], hosts: [String]) -> Constraint {
        let name = value.lowercased()
        guard testsHostname, hosts.contains(name), !hostnames.contains(where: { $0.lowercased() == name }) else {
            return self
        }
        var translated = self
        translated.key = "node.labels.\(Labels.host)"
        return translated
    }

    /// Whether a node satisfies the constraint. Also returns true if the constraint tests an attribute that was not
    /// supplied.
    package func isMet(hostname: String?, role: String? = nil, id: String? = nil, labels: [String: String]) -> Bool {
        let known = ["node.hostname": hostname, "node.role": role, "node.id": id, "node.platform.os": "linux"]
        guard let own = label.map({ labels[$0] ?? "" }) ?? known[key.lowercased()] ?? nil else { return true }
        return (own.lowercased() == value.lowercased()) == isEqual
    }

    /// Returns advice for the operator when no host satisfies the constraint.
    package func remedy(hosts: [String]) -> String {
        guard let label, isEqual, label != Labels.host else {
            return "change or remove it: the hosts are \(hosts.joined(separator: ", "))"
        }
        return "set `labels: { \(label): \(value) }` in the estate file for one of \(hosts.joined(separator: ", "))"
    }
}
