import Escaping
package import Estate
import Planning
import Systems

/// A server's system, disks and networks, as `trivet init` has inspected them.
package struct ServerSurvey: Sendable {
    /// A disk, or an empty partition or logical volume.
    struct Device: Sendable {
        enum State: String { case empty, used, ephemeral, readOnlyOrRemovable }

        var path: String
        var bytes: Int
        var state: State
        /// What a used device holds, such as `ext4`.
        var contents: String

        /// Why Ceph cannot have the device, or nil if it can.
        var obstacle: String? {
            switch state {
            case .used: return "is not empty (\(contents))"
            case .ephemeral: return "may be erased when the server stops"
            case .readOnlyOrRemovable: return "is read-only or removable"
            case .empty:
                if bytes >= CephFile.smallest, Names.isDevice(path) { return nil }
                return "is smaller than \(ByteCount.text(CephFile.smallest)) or has an unusable name"
            }
        }
    }

    /// The server's address in a private network.
    package struct Attachment: Sendable, Equatable {
        package var range: AddressRange
        package var address: String
    }

    private static let file = ShellFile(Array(CephCommands.withFile.text.utf8) + PackageResources.survey_sh)
    package static let script = file.script("survey", values: ["directory": CephFile.directory])

    package let login: SSHTarget
    private let report: SurveyReport

    package init(login: SSHTarget, output: String) {
        self.login = login
        report = SurveyReport(output)
    }

    var isSupported: Bool {
        report.first("id", of: .system) == "debian"
            && Preflight.releases.contains(report.first("release", of: .system) ?? "")
    }
    var systemName: String { report.first("name", of: .system) ?? "" }
    var hostname: String { (report.first("hostname", of: .machine) ?? "").bytes(before: ".").lowercased() }
    var processor: String { report.first("processor", of: .machine) ?? "" }
    var memoryBytes: Int { (report.first("kilobytes", of: .machine).flatMap { Int($0) } ?? 0) * 1024 }
    var room: FileRoom? { report.first("room", of: .machine).flatMap { FileRoom(line: $0) } }
    var belongsToEstate: Bool { !report.all(.estate).isEmpty }
    var hostKeys: Set<String> { Set(report.all("text", of: .key).filter { !$0.isEmpty }) }
    /// The address from which the operator has connected.
    var client: String? { report.first("client", of: .connection)?.bytes(before: "%") }

    private var devices: [Device] {
        report.all(.device).compactMap { (fields: SurveyReport.Fields) -> Device? in
            guard let path = fields["path"], let bytes = Int(fields["bytes"] ?? ""),
                let state = Device.State(rawValue: fields["state"] ?? "")
            else { return nil }
            return Device(path: path, bytes: bytes, state: state, contents: fields["contents"] ?? "")
        }
    }

    var emptyDevices: [Device] { devices.filter { $0.obstacle == nil } }

    /// The disks that Ceph does not get. A boot partition of one megabyte is not worth a line.
    private var skippedDevices: [Device] { devices.filter { $0.obstacle != nil && $0.bytes >= 1 << 30 } }

    var skipsUsedDisk: Bool { skippedDevices.contains { $0.state == .used } }

    /// Describes each disk that Ceph does not get, such as `/dev/sdb (40 GiB), which is not empty (ext4)`.
    var skippedDisks: [String] {
        skippedDevices.map { "\($0.path) (\(ByteCount.text($0.bytes))), which \($0.obstacle ?? "")" }
    }

    /// Whether the server reaches the Internet over IPv4, which is all that containers have.
    var hasIPv4Route: Bool { report.all("range", of: .route).contains("default") }

    /// The address in the login, unless that is a name.
    var loginAddress: String? {
        guard case .remote(_, let place, _) = login else { return nil }
        return AddressRange.address(place) != nil || IPv6Range.isAddress(place) ? place : nil
    }

    /// The address at which the Internet reaches the server, if it can be told.
    var publicAddress: String? {
        let candidates: [String] =
            [loginAddress, report.first("server", of: .connection)].compactMap(\.self) + addresses
        return candidates.first { AddressRange.address($0) != nil && !AddressRange.isUnroutable($0) } ?? loginAddress
    }

    var addresses: [String] { report.all("range", of: .address).map { $0.bytes(before: "/") } }

    /// The networks to which the server has a route of their own.
    var routes: [AddressRange] {
        report.all("range", of: .route).compactMap(AddressRange.init).filter { $0.length >= 16 }
    }

    /// The private networks, without Docker's and without VPNs, which often depend on one server. Some clouds give an
    /// interface a single address and a route to the rest.
    package var attachments: [Attachment] {
        report.all(.address).compactMap { (fields: SurveyReport.Fields) -> Attachment? in
            guard let interface = fields["interface"], let written = fields["range"] else { return nil }
            let address = written.bytes(before: "/")
            let isTunnel = report.all("interface", of: .tunnel).contains(interface)
            guard !isTunnel, !["docker", "br-", "veth"].contains(where: interface.hasPrefix),
                AddressRange.privateNetworks.contains(where: { $0.contains(address) })
            else { return nil }
            let routed: [String] = report.all(.route).filter { $0["interface"] == interface }.compactMap { $0["range"] }
            let range = ([written] + routed).compactMap(AddressRange.init).first {
                $0.length < 31 && $0.contains(address)
            }
            return range.flatMap { Network.collidesWithDocker($0) ? nil : Attachment(range: $0, address: address) }
        }
    }

    /// Returns the script with which another server looks for this one at its private addresses.
    package var searchScript: String {
        let port = report.first("port", of: .connection).flatMap(Names.port) ?? 22
        return Self.file.script("keys_at", ["\(port)"] + attachments.map(\.address), values: ["directory": ""])
    }

    /// Returns the networks in which this server has responded to ``searchScript``. Its host key tells it from another
    /// machine, because every provider uses the same private addresses.
    package func attachments(confirmedBy output: String) -> [Attachment] {
        let found = SurveyReport(output).all(.key)
        return attachments.filter { attachment in
            let keys: [String] = found.filter { $0["address"] == attachment.address }.compactMap { $0["text"] }
            return !hostKeys.isDisjoint(with: keys)
        }
    }
}
