/// A parsed host with the source positions of its keys, so that later validation can report errors at the right line.
struct ParsedHost {
    var host: Host
    var cursor: Cursor
    var ssh: Cursor
    /// The host's `address` value, or nil if the key is absent.
    var address: Cursor?
}

enum HostsReader {
    static func read(_ cursor: Cursor, in network: Network) -> [ParsedHost] {
        guard let mapping = cursor.mapping("`hosts: { box: local }`") else { return [] }
        if mapping.entries.isEmpty {
            cursor.fault("the estate has no host", "add a host, such as `hosts: { box: local }`")
        }
        var hosts = mapping.entries.compactMap(host)
        guard network.isMesh, let range = network.privateRange else { return hosts }
        for index in hosts.indices where hosts[index].address == nil {
            hosts[index].host.address = Mesh.address(of: hosts[index].host.name, in: range)
        }
        return hosts
    }

    private static let example = "{ ssh: root@203.0.113.11, address: 10.0.0.2 }"

    private static func host(_ entry: MappingCursor.Entry) -> ParsedHost? {
        if !Names.isLabel(entry.key) {
            entry.name.fault(
                "`\(entry.key)` is not a valid host name",
                "use up to 63 lower-case letters, digits and inner dashes, such as `kestrel`"
            )
        }
        if case .scalar = entry.value.node.content, !entry.value.node.isNull {
            guard let ssh = target(entry.value) else { return nil }
            let host = Host(name: entry.key, ssh: ssh, address: singleHostAddress)
            return ParsedHost(host: host, cursor: entry.value, ssh: entry.value, address: nil)
        }
        guard
            let mapping = mapping(of: entry),
            let login = mapping["server"]
                ?? mapping.require("ssh", "add `ssh: root@203.0.113.11`, or `ssh: local` for this machine")
        else { return nil }
        let server = mapping["server"].map { CloudReader.server($0, disks: mapping["disks"]) }
        if server != nil {
            mapping["ssh"]?.fault(
                "a cloud server gets its SSH address when it is provisioned",
                "remove `ssh` or `server`"
            )
        }
        let devices = server?.volumes.indices.map(ServerSpec.disk) ?? DisksReader.devices(mapping["disks"])
        let fileBytes = DisksReader.fileBytes(mapping["disks"])
        let disks = fileBytes == nil ? devices : devices + [CephFile.path]
        let labels = labels(mapping["labels"])
        let address = mapping["address"]
        let given = address?.address("an address of the private network, such as `address: 10.0.0.2`")
        guard let ssh = server == nil ? target(login) : ServerSpec.nowhere(entry.key), given != nil || address == nil
        else { return nil }
        var host = Host(name: entry.key, ssh: ssh, address: given ?? singleHostAddress, disks: disks, labels: labels)
        host.server = server
        host.endpoint = mapping["endpoint"]?.address(
            "an address in the provider's network, such as `endpoint: 10.0.0.2`"
        )
        host.fileBytes = fileBytes
        host.writtenPublicAddresses = mapping["public"].map(publicAddresses)
        return ParsedHost(host: host, cursor: entry.value, ssh: login, address: address)
    }

    private static func mapping(of entry: MappingCursor.Entry) -> MappingCursor? {
        let port = "include the port in the login, such as `ssh: root@203.0.113.11:2222`"
        let user = "include the user in the login, such as `ssh: debian@203.0.113.11`"
        return entry.value.mapping(
            "`\(entry.key): \(example)`",
            known: ["ssh", "address", "public", "endpoint", "disks", "labels", "server"],
            remedies: ["port": port, "user": user]
        )
    }

    /// The default private address in a single-host estate.
    private static let singleHostAddress = "127.0.0.1"

    private static func target(_ cursor: Cursor) -> SSHTarget? {
        let form = "`local`, or `[user@]host[:port]` such as `root@203.0.113.11` or `\"root@[2001:db8::11]:2222\"`"
        return cursor.parsed(
            form,
            as: "a valid SSH login",
            by: { $0 == "local" ? SSHTarget.local : SSHTarget(remote: $0) }
        )
    }

    private static func publicAddresses(_ cursor: Cursor) -> [String] {
        let example = "`public: 203.0.113.11`, or `public: [203.0.113.11, \"2001:db8::11\"]`"
        return (cursor.isList ? cursor.items : [cursor]).compactMap { item in
            let text = item.text(
                example,
                as: "an IP address",
                where: { AddressRange.address($0) != nil || IPv6Range.isAddress($0) }
            )
            // DNS providers report addresses in their shortest form.
            return text.flatMap { AddressRange($0)?.description ?? IPv6Range($0)?.description }
        }
    }

    private static func labels(_ cursor: Cursor?) -> [String: String] {
        (cursor?.mapping("`labels: { disk: ssd }`")?.entries ?? []).reduce(into: [:]) { labels, entry in
            if !Names.isCompose(entry.key) || entry.key.hasPrefix("trivet.") {
                entry.name.fault(
                    "`\(entry.key)` is not a valid label name",
                    "use letters, digits, `-`, `_` and `.`, and do not begin with `trivet.`"
                )
            }
            labels[entry.key] = entry.value.text("a value, such as `\(entry.key): true`")
        }
    }
}
