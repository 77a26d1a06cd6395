import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

/// A lab whose hosts are ordered from the stand-in for Hetzner's API.
struct CloudLab {
    let lab: TestLab
    private let api: StandIn

    var environment: [String: String] { ["HCLOUD_ENDPOINT": "http://\(api.server)/v1"] }

    /// Makes an estate that has a token, and has not ordered its servers yet.
    static func up(hosts: [String], isPlain: Bool) async throws -> CloudLab {
        // The first address is the gateway's, so the host there only makes the image.
        let entries = (["image"] + hosts).map { host in "\(host): \(host)" }.joined(separator: ", ")
        let source = "/tmp/trivet-cloud-\(UUID().uuidString)"
        try HostFile.makeDirectory(source)
        try HostFile.write("\(source)/trivet.yaml", Array("estate: cloud\nhosts: { \(entries) }\n".utf8))
        let lab = try await Labs.up(
            "test-cloud",
            options: ["--estate", source, "--mtu", "1450"] + (isPlain ? ["--plain"] : [])
        )
        let cloud = CloudLab(lab: lab, api: try StandIn("hetzner", [UnderTest.binary, lab.name]))
        try HostFile.remove("\(lab.directory)/known_hosts")
        let disks = hosts.count >= 3 ? ", disks: [10G]" : ""
        let servers = lab.hosts.dropFirst().map { host in
            "  \(host.host): { server: hetzner, address: \(host.private)\(disks) }\n"
        }
        try lab.write(
            "trivet.yaml",
            """
            estate: cloud
            cloud: { hetzner: { token: !secret hetzner, location: fsn1, type: cx43 } }
            network: { private: 10.\(100 + lab.number).0.0/24, admin: [\(lab.internet)] }
            hosts:
            \(servers.joined())
            """
        )
        try await cloud.trivet("init")
        try await lab.trivet("secret", "set", "hetzner", input: "write\n").expect(0)
        return cloud
    }

    /// Runs a command, and ends the test if it has another exit code.
    @discardableResult
    func trivet(_ words: String..., status: Int32 = 0) async throws -> CommandResult {
        let start = ContinuousClock.now
        let result = try await lab.run(words, environment: environment, timeout: 900)
        print("trivet \(words.joined(separator: " ")): \(Int((.now - start) / .seconds(1))) s")
        try #require(result.status == status, "\(result.words.suffix(3000))")
        return result
    }

    /// Changes the stand-in's state, and returns that state.
    @discardableResult
    func control(_ body: String) async throws -> CommandResult {
        try await Shell.check(Command("curl", ["-sSf", "-d", body, "http://\(api.server)/control"]))
    }
}
