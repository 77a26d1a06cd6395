import Escaping
import Estate
package import Planning
import Systems

/// Chooses the names, disks and network of a new estate, and renders its estate file.
package struct EstateProposal {
    /// The host names that providers give to every server.
    private static let genericNames = ["debian", "localhost", "vps", "server", "ubuntu"]

    private let name: String
    private let servers: [ServerSurvey]
    /// The private network that all servers share, with each one's address in it.
    private let shared: [ServerSurvey.Attachment]?

    /// - Parameter reached: for each server, the private networks in which another server has reached it.
    package init(name: String, servers: [ServerSurvey], reached: [[ServerSurvey.Attachment]]) {
        self.name = name
        self.servers = servers
        shared = (reached.first ?? []).lazy.filter { !$0.range.contains(Network().service) }
            .map { candidate in reached.compactMap { own in own.first { $0.range == candidate.range } } }
            .first { $0.count == servers.count }
    }

    package var hostNames: [String] {
        let own = servers.map(\.hostname)
        let areUsable =
            Set(own).count == own.count && own.allSatisfy { Names.isLabel($0) && !Self.genericNames.contains($0) }
        return areUsable ? own : own.indices.map { "host\($0 + 1)" }
    }

    package var publicAddresses: [String] { servers.compactMap(\.publicAddress) }

    private var needsCeph: Bool { servers.count >= StorageEngine.minimumHosts }

    /// The reasons why these servers cannot form an estate.
    package var obstacles: [Failure] {
        let processors = Set(servers.map(\.processor)).sorted()
        let mixed = Failure(
            .invalid,
            "the servers have different processors: \(processors.joined(separator: " and "))",
            next: "use one kind of processor, so that every container can run on every host"
        )
        let own = servers.indices.compactMap { obstacle(of: $0)?.on("\(servers[$0].login)") }
        return own + (own.isEmpty && processors.count > 1 ? [mixed] : [])
    }

    private func obstacle(of index: Int) -> Failure? {
        let server = servers[index]
        guard server.isSupported else {
            let system = server.systemName.isEmpty ? "an unknown system" : server.systemName
            return Failure(
                .invalid,
                "the server runs \(system)",
                next: "reinstall it from the provider's image of Debian 13"
            )
        }
        if server.belongsToEstate {
            return Failure(
                .invalid,
                "the server already belongs to an estate",
                next: "work in that estate's directory, or get it back from a backup with `trivet recover`"
            )
        }
        guard server.hasIPv4Route else {
            return Failure(
                .invalid,
                "the server has no IPv4 route to the Internet, so its containers and builds would have no network",
                next: "order an IPv4 address for it, or a NAT gateway"
            )
        }
        if let twin = servers[..<index].first(where: {
            $0.addresses == server.addresses && $0.hostKeys == server.hostKeys
        }) {
            return Failure(.invalid, "this is the same server as \(twin.login)", next: "name each server once")
        }
        guard needsCeph, server.emptyDevices.isEmpty, Self.fileBytes(on: server) == nil else { return nil }
        let reason =
            server.room?.writesInPlace == true
            ? "has only \(ByteCount.text(server.room?.freeBytes ?? 0)) free" : "has neither ext4 nor XFS"
        return Failure(
            .invalid,
            "Ceph cannot store data here: the server has no empty disk, and its system disk \(reason)",
            words: server.skippedDisks.isEmpty
                ? nil : server.skippedDisks.map { "skipped \($0)" }.joined(separator: "\n"),
            next: "attach an empty disk or erase one, or use a server with at least 40 GB of ext4 or XFS"
        )
    }

    /// Returns half of the free space. The rest is for images, databases and logs, and a file can grow but not shrink.
    private static func fileBytes(on server: ServerSurvey) -> Int? {
        guard let room = server.room, room.writesInPlace else { return nil }
        let bytes = min(room.largestFile(), ((room.freeBytes / 2) >> 30) << 30)
        return bytes >= CephFile.smallest ? bytes : nil
    }

    /// The size of all files. Ceph keeps a copy on each of three hosts, so a larger file on one of them is of no use.
    private var fileBytes: Int { servers.filter(\.emptyDevices.isEmpty).compactMap(Self.fileBytes).min() ?? 0 }

    /// The operator's addresses, as entries of `network.admin`. Most clients change the second half of an IPv6 address.
    private var admin: [String] {
        let entries = servers.compactMap(\.client).compactMap { client in
            AddressRange(client)?.description ?? IPv6Range("\(client)/64").map { "\"\($0)\"" }
        }
        return Set(entries).sorted()
    }
}

/// The explanations and the file.
extension EstateProposal {
    /// One line for each choice.
    package var choices: [String] {
        storageChoices + skippedDisks + [networkChoice, Self.sshChoice, Self.edgeChoice].compactMap(\.self) + warnings
    }

    private var skippedDisks: [String] {
        let lines = zip(hostNames, servers).flatMap { host, server in
            let unused = needsCeph ? [] : server.emptyDevices.map { "\($0.path), which only Ceph could use" }
            return (server.skippedDisks + unused).map { "\(host) skips \($0)." }
        }
        guard needsCeph, servers.contains(where: \.skipsUsedDisk) else { return lines }
        return lines + [
            "To give Ceph a disk that is not empty, list it under `disks`, and erase it with `trivet host wipe`."
        ]
    }

    private var storageChoices: [String] {
        guard needsCeph else { return ["Volumes are local directories, because failover needs three servers."] }
        return zip(hostNames, servers).map { host, server in
            guard server.emptyDevices.isEmpty else {
                let devices = server.emptyDevices.map { "\($0.path) (\(ByteCount.text($0.bytes)))" }
                return "\(host) gives Ceph what is empty: \(devices.joined(separator: ", "))."
            }
            let free = ByteCount.text(server.room?.freeBytes ?? 0)
            return
                "\(host) has no empty disk, so Ceph gets a file of \(ByteCount.text(fileBytes)) out of \(free) free. It can grow later."
        }
    }

    private var networkChoice: String? {
        guard servers.count > 1 else { return nil }
        let path = shared?.first.map { "their private network \($0.range)" } ?? "the Internet"
        return "WireGuard encrypts the traffic between the servers, over \(path) and UDP port \(Mesh.port)."
    }

    private static let sshChoice = "SSH accepts only keys, from any address, with a limit on attempts."

    /// The lines that name the operator's address, and show how to close SSH to all others.
    private var narrowing: [String] {
        let hint = "# If your own address never changes, `ssh: admin` closes SSH to all but these:"
        return [hint, admin.isEmpty ? "# admin: [198.51.100.7]" : "admin: [\(admin.joined(separator: ", "))]"]
    }

    private static let edgeChoice = "Let's Encrypt provides the certificates for HTTPS."

    private var warnings: [String] {
        zip(hostNames, servers).compactMap { host, server in
            let needed = StorageSystem.memoryNeeded(disks: needsCeph ? max(1, server.emptyDevices.count) : 0)
            guard Preflight.lacksMemory(server.memoryBytes, gigabytes: needed) else { return nil }
            return
                "\(host) has \(ByteCount.text(server.memoryBytes)) of memory but needs \(needed) GB, so `trivet apply` will refuse it."
        }
    }

    package var text: String {
        func comment(_ line: String?) -> [String] { line.map { ["# \($0)"] } ?? [] }
        var lines = ["# Reference: docs/reference/estate-file.md", "estate: \(name)", ""]
        lines +=
            (storageChoices + skippedDisks).flatMap(comment) + ["hosts:"] + servers.indices.map(hostLine) + [
                "", "network:",
            ]
        if let range = privateNetwork { lines += comment(networkChoice).map { "  \($0)" } + ["  private: \(range)"] }
        lines += (comment(Self.sshChoice) + ["ssh: anywhere"] + narrowing).map { "  \($0)" } + [""]
        lines += comment(Self.edgeChoice) + ["edge: acme", ""]
        return lines.joined(separator: "\n")
    }

    private var privateNetwork: String? {
        // Some providers put all their customers into one private network, so that is never trusted by itself.
        guard servers.count > 1 else { return nil }
        let used = servers.flatMap(\.addresses) + servers.compactMap(\.client)
        let ranges = ([Mesh.defaultRange] + (79...99).map { "10.\($0).0.0/16" }).compactMap(AddressRange.init)
        guard let free = ranges.first(where: { !used.contains(where: $0.contains) }), free != ranges.first else {
            return "wireguard"
        }
        return "{ wireguard: \(free) }"
    }

    private func hostLine(_ index: Int) -> String {
        let server = servers[index]
        let login = server.login.description
        var fields = ["ssh: \(login.containsBytes("[") ? Quote.yaml(login) : login)"]
        if servers.count > 1, let shared { fields.append("endpoint: \(shared[index].address)") }
        if let address = server.publicAddress, address != server.loginAddress { fields.append("public: \(address)") }
        if needsCeph {
            let devices = server.emptyDevices.map { $0.path.containsByte(of: ",:") ? Quote.yaml($0.path) : $0.path }
            fields.append(
                "disks: [\(devices.isEmpty ? "{ file: \(fileBytes >> 30)G }" : devices.joined(separator: ", "))]"
            )
        }
        return "  \(hostNames[index]): { \(fields.joined(separator: ", ")) }"
    }
}
