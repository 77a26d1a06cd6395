package import Estate

/// An estate file with three hosts and nothing else.
package let threeHosts =
    "estate: tern\nnetwork: { private: 10.0.0.0/24 }\nhosts:\n"
    + (2...4).map { "  h\($0): { ssh: h\($0), address: 10.0.0.\($0), disks: [/dev/sdb] }\n" }.joined()

extension CheckResult {
    /// A service as Docker gets it.
    package subscript(service: String) -> YAMLNode? {
        YAMLNode.read(stacks.first?.text.reveal() ?? "")?["services"]?[service]
    }
}
