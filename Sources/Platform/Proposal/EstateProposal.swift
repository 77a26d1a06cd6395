import Escaping
package import Estate
package import Planning
import Systems

/// Chooses the names, disks and network of a new estate or of new hosts, and renders a new estate's file.
package struct EstateProposal {
    /// The host names that providers give to every server.
    private static let genericNames = ["debian", "localhost", "vps", "server", "ubuntu"]

    private let name: String
    /// The servers, beginning with those of ``present``.
    let servers: [ServerSurvey]
    /// The private network that all servers share, with each one's address in it.
    private let shared: [ServerSurvey.Attachment]?
    /// The estate that gets the servers, or nil for a new one.
    let present: Estate?
    /// Whether the estate file insists on local volumes.
    package var keepsLocalVolumes = false

    /// - Parameter reached: for each server, the private networks in which another server has reached it.
    package init(name: String, servers: [ServerSurvey], reached: [[ServerSurvey.Attachment]], present: Estate? = nil) {
        self.name = name
        self.servers = servers
        self.present = present
        shared = (reached.first ?? []).lazy.filter { !$0.range.contains(Network().service) }
            .map { candidate in reached.compactMap { own in own.first { $0.range == candidate.range } } }
            .first { $0.count == servers.count }
    }

    var oldHosts: [Host] { present?.hosts ?? [] }

    package var hostNames: [String] {
        let old: [String] = oldHosts.map(\.name)
        let own: [String] = servers.dropFirst(old.count).map(\.hostname)
        let areUsable =
            Set(old + own).count == servers.count
            && own.allSatisfy { Names.isLabel($0) && !Self.genericNames.contains($0) }
        let numbered = (old.count + 1...2 * servers.count + 1).map { "host\($0)" }.filter { !old.contains($0) }
        return old + (areUsable ? own : Array(numbered.prefix(own.count)))
    }

    package var publicAddresses: [String] { servers.compactMap(\.publicAddress) }

    /// Whether these servers are the first to be enough for Ceph.
    var needsCeph: Bool {
        servers.count >= StorageEngine.minimumHosts && oldHosts.count < StorageEngine.minimumHosts && !keepsLocalVolumes
    }

    /// Whether a server has to give Ceph some space.
    private func needsDisks(_ index: Int) -> Bool {
        needsCeph && (index >= oldHosts.count || oldHosts[index].disks.isEmpty)
    }

    /// The reasons why these servers cannot form an estate.
    package var obstacles: [Failure] {
        let processors = Set(servers.map(\.processor)).sorted()
        let mixed = Failure(
            .invalid,
            "the servers have different processors: \(processors.joined(separator: " and "))",
            next: "use one kind of processor, so that every container can run on every host"
        )
        let own = servers.indices.compactMap {
            (obstacle(of: $0) ?? networkObstacle(of: $0) ?? diskObstacle(of: $0))?.on("\(servers[$0].login)")
        }
        return own + (own.isEmpty && processors.count > 1 ? [mixed] : [])
    }

    private func obstacle(of index: Int) -> Failure? {
        let server = servers[index]
        guard index >= oldHosts.count else { return nil }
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
        return nil
    }

    private func networkObstacle(of index: Int) -> Failure? {
        guard let key = addressKey, privateAddress(of: index) == nil, index >= oldHosts.count else { return nil }
        return Failure(
            .invalid,
            "the server has no address in the private network that the other hosts have as their `\(key)`",
            next: "attach it to that network at your provider"
        )
    }

    private func diskObstacle(of index: Int) -> Failure? {
        let server = servers[index]
        guard needsDisks(index), server.emptyDevices.isEmpty, Self.fileBytes(on: server) == nil else { return nil }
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

    /// The key under which the hosts have their addresses in a provider's private network, or nil if they use none.
    private var addressKey: String? {
        if let network = present?.network, network.privateRange != nil, !network.isMesh { return "address" }
        let hasEndpoints: Bool = oldHosts.contains { $0.endpoint != nil }
        return hasEndpoints || (oldHosts.count < 2 && servers.count > 1 && shared != nil) ? "endpoint" : nil
    }

    private func privateAddress(of index: Int) -> String? {
        if addressKey == "address" {
            return servers[index].addresses.first { present?.network.privateRange?.contains($0) == true }
        }
        guard let endpoint = oldHosts.first?.endpoint else { return shared?[index].address }
        return servers[index].attachments.first { $0.range.contains(endpoint) }?.address
    }

    /// The entries of a host in the estate file.
    func fields(of index: Int) -> [YAMLValue.Entry] {
        let server = servers[index]
        var host = YAMLValue.mapping([.init(key: "ssh", value: .plain(server.login.description))])
        if let key = addressKey { host[key] = privateAddress(of: index).map(YAMLValue.plain) }
        if let address = server.publicAddress, address != server.loginAddress { host["public"] = .plain(address) }
        let file = YAMLValue.mapping([.init(key: "file", value: .plain("\(fileBytes >> 30)G"))])
        if needsDisks(index) {
            host["disks"] = server.emptyDevices.isEmpty ? .list([file]) : .texts(server.emptyDevices.map(\.path))
        }
        return host.entries
    }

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
        let defaults: [String] = present == nil ? [Self.sshChoice, Self.edgeChoice] : []
        return storageChoices + skippedDisks + [networkChoice].compactMap(\.self) + defaults + warnings
    }

    private var skippedDisks: [String] {
        let lines = zip(hostNames, servers).dropFirst(needsCeph ? 0 : oldHosts.count).flatMap { host, server in
            let reason =
                present?.storage.engine == .ceph ? "Ceph uses once you list it under `disks`" : "only Ceph could use"
            let unused = needsCeph ? [] : server.emptyDevices.map { "\($0.path), which \(reason)" }
            return (server.skippedDisks + unused).map { "\(host) skips \($0)." }
        }
        guard needsCeph, servers.contains(where: \.skipsUsedDisk) else { return lines }
        return lines + [
            "To give Ceph a disk that is not empty, list it under `disks`, and erase it with `trivet host wipe`."
        ]
    }

    private var storageChoices: [String] {
        guard present?.storage.engine != .ceph else { return ["New hosts use the storage of the present ones."] }
        guard needsCeph else {
            let cause =
                servers.count < StorageEngine.minimumHosts ? "failover needs three servers" : "the estate file says so"
            return ["Volumes are local directories, because \(cause)."]
        }
        return servers.indices.filter(needsDisks).map { index in
            let (host, server) = (hostNames[index], servers[index])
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
        guard servers.count > 1 else {
            return "The server gets a private address now, so that others can join it later."
        }
        guard addressKey != "address" else { return nil }
        let network: String = "their private network" + (shared?.first.map { " \($0.range)" } ?? "")
        let path: String = addressKey == nil ? "the Internet" : network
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
        lines += comment(networkChoice).map { "  \($0)" } + ["  private: \(privateNetwork.flow)"]
        lines += (comment(Self.sshChoice) + ["ssh: anywhere"] + narrowing).map { "  \($0)" } + [""]
        lines += comment(Self.edgeChoice) + ["edge: acme", ""]
        return lines.joined(separator: "\n")
    }

    var privateNetwork: YAMLValue {
        // Some providers put all their customers into one private network, so that is never trusted by itself.
        let used = servers.flatMap(\.addresses) + servers.compactMap(\.client)
        let ranges = ([Mesh.defaultRange] + (79...99).map { "10.\($0).0.0/16" }).compactMap(AddressRange.init)
        let routed: [AddressRange] = servers.flatMap(\.routes)
        guard
            let free = ranges.first(where: {
                !used.contains(where: $0.contains) && !routed.contains(where: $0.overlaps)
            }), free != ranges.first
        else {
            return .text("wireguard")
        }
        return .mapping([.init(key: "wireguard", value: .plain("\(free)"))])
    }

    private func hostLine(_ index: Int) -> String {
        "  \(hostNames[index]): \(YAMLValue.mapping(fields(of: index)).flow)"
    }
}
