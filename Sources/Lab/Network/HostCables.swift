import Hosts
import Planning

/// Simulates unplugging a lab host's network cables by setting its interfaces on this machine down or up.
package enum HostCables {
    /// Returns the networks from which the host is disconnected.
    static func cut(_ host: LabHost) async throws -> [Side] {
        var cut: [Side] = []
        for side in Side.allCases {
            let shown = try await Shell.run(NetworkCommands.show(host.cable(side)))
            if shown.succeeded, !isUp(shown.output) { cut.append(side) }
        }
        return cut
    }

    /// Whether a line of `ip link` output has the `UP` flag, as in `7: tl1h1-in@if2: <BROADCAST,UP> mtu 1500 …`.
    package static func isUp(_ line: String) -> Bool {
        let flags = line.split(separator: "<").dropFirst().first?.split(separator: ">").first ?? ""
        return flags.split(separator: ",").contains("UP")
    }
}
