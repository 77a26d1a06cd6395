import Escaping
package import Estate
import Planning
import Systems

/// A server's system, disks and networks, as `trivet init` has inspected them.
package struct ServerSurvey: Sendable {
    /// An empty disk, partition or logical volume.
    struct Device: Sendable {
        var path: String
        var bytes: Int
    }

    /// The server's address in a private network.
    package struct Attachment: Sendable, Equatable {
        package var range: AddressRange
        package var address: String
    }

    private static let file = ShellFile(Array(CephCommands.withFile.text.utf8) + PackageResources.survey_sh)
    package static let script = file.script("survey", values: ["directory": CephFile.directory])

    package let login: SSHTarget
    /// The lines of the script's output without their topics, as words.
    private let topics: [String: [[String]]]

    package init(login: SSHTarget, output: String) {
        self.login = login
        let lines = output.splitBytes(at: "\n").map { $0.visible.splitBytes(at: " ") }.filter { !$0.isEmpty }
        topics = Dictionary(grouping: lines) { $0[0] }.mapValues { $0.map { Array($0.dropFirst()) } }
    }

    private func words(_ topic: String) -> [String] { topics[topic]?.first ?? [] }
    private func pairs(_ topic: String) -> [(String, String)] {
        (topics[topic] ?? []).filter { $0.count == 2 }.map { ($0[0], $0[1]) }
    }

    var isSupported: Bool {
        words("system").first == "debian" && Preflight.releases.contains(words("system").last ?? "")
    }
    var systemName: String { words("name").joined(separator: " ") }
    var hostname: String { (words("hostname").first ?? "").bytes(before: ".").lowercased() }
    var processor: String { words("processor").first ?? "" }
    var memoryBytes: Int { (words("memory").first.flatMap { Int($0) } ?? 0) * 1024 }
    var room: FileRoom? { FileRoom(line: words("room").joined(separator: " ")) }
    var belongsToEstate: Bool { topics["estate"] != nil }
    var hostKeys: Set<String> { Set((topics["key"] ?? []).joined()) }
    /// The address from which the operator has connected.
    var client: String? { words("connection").first?.bytes(before: "%") }

    var emptyDevices: [Device] {
        pairs("device").compactMap { size, path in
            Int(size).flatMap { $0 >= CephFile.smallest && Names.isDevice(path) ? Device(path: path, bytes: $0) : nil }
        }
    }

    /// Describes each disk that Ceph does not get, such as `/dev/sdb (40 GiB), which is not empty (ext4)`.
    var skippedDisks: [String] {
        let small = pairs("device").filter { _, path in !emptyDevices.contains { $0.path == path } }
            .map { [$0, $1, "is smaller than \(ByteCount.text(CephFile.smallest)) or has an unusable name"] }
        return ((topics["skipped"] ?? []) + small).filter { $0.count > 2 }.compactMap { words in
            // A boot partition of one megabyte is not worth a line.
            guard let bytes = Int(words[0]), bytes >= 1 << 30 else { return nil }
            return "\(words[1]) (\(ByteCount.text(bytes))), which \(words.dropFirst(2).joined(separator: " "))"
        }
    }

    /// Whether the server reaches the Internet over IPv4, which is all that containers have.
    var hasIPv4Route: Bool { pairs("route").contains { $0.1 == "default" } }

    /// The address in the login, unless that is a name.
    var loginAddress: String? {
        guard case .remote(_, let place, _) = login else { return nil }
        return AddressRange.address(place) != nil || IPv6Range.isAddress(place) ? place : nil
    }

    /// The address at which the Internet reaches the server, if it can be told.
    var publicAddress: String? {
        let own = pairs("address").map { $0.1.bytes(before: "/") }
        let candidates = [loginAddress, words("connection").dropFirst(2).first].compactMap(\.self) + own
        return candidates.first { AddressRange.address($0) != nil && !AddressRange.isUnroutable($0) } ?? loginAddress
    }

    var addresses: [String] { pairs("address").map { $0.1.bytes(before: "/") } }

    /// The private networks, without Docker's and without VPNs, which often depend on one server. Some clouds give an
    /// interface a single address and a route to the rest.
    package var attachments: [Attachment] {
        pairs("address").compactMap { interface, written in
            let address = written.bytes(before: "/")
            let isTunnel = topics["tunnel"]?.contains([interface]) ?? false
            guard !isTunnel, !["docker", "br-", "veth"].contains(where: interface.hasPrefix),
                AddressRange.privateNetworks.contains(where: { $0.contains(address) })
            else { return nil }
            let routed = pairs("route").filter { $0.0 == interface }.map(\.1)
            let range = ([written] + routed).compactMap(AddressRange.init).first {
                $0.length < 31 && $0.contains(address)
            }
            return range.flatMap { Network.collidesWithDocker($0) ? nil : Attachment(range: $0, address: address) }
        }
    }

    /// Returns the script with which another server looks for this one at its private addresses.
    package var searchScript: String {
        let port = words("connection").dropFirst(3).first.flatMap(Names.port) ?? 22
        return Self.file.script("keys_at", ["\(port)"] + attachments.map(\.address), values: ["directory": ""])
    }

    /// Returns the networks in which this server has responded to ``searchScript``. Its host key tells it from another
    /// machine, because every provider uses the same private addresses.
    package func attachments(confirmedBy output: String) -> [Attachment] {
        let found = output.splitBytes(at: "\n").map { $0.splitBytes(at: " ") }
        return attachments.filter { attachment in
            found.contains { $0.count == 2 && $0[0] == attachment.address && hostKeys.contains($0[1]) }
        }
    }
}
