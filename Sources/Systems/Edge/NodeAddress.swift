/// Determines a Swarm node's IP address, which Docker reports inconsistently.
package enum NodeAddress {
    /// Returns a usable IP address for a Swarm node from these candidates, or nil if there is none.
    ///
    /// - Parameters:
    ///   - status: `Status.Addr`, which may be `0.0.0.0` or a loopback address on the manager that created the Swarm.
    ///   - manager: `ManagerStatus.Addr`, with its port.
    ///   - estate: the host's address in the estate file, used if Docker reports no usable address.
    package static func choose(status: String?, manager: String?, estate: String?) -> String? {
        if let status, isUsable(status) { return status }
        if let manager, let colon = manager.lastIndex(of: ":") {
            let host = String(manager[..<colon])
            if isUsable(host) { return host }
        }
        return estate
    }

    private static func isUsable(_ address: String) -> Bool {
        !address.isEmpty && address != "0.0.0.0" && !address.hasPrefix("127.") && address != "::"
    }
}
