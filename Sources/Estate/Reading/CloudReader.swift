/// Parses the estate file's `cloud:` section and each host's `server:` key.
enum CloudReader {
    private static let example = "`cloud: { hetzner: { token: !secret hetzner, location: fsn1, type: cx43 } }`"

    static func read(_ cursor: Cursor) -> CloudSpec? {
        guard let account = account(cursor, example, ["token", "location", "type", "image"]) else {
            return nil
        }
        let token = account.mapping.require("token", "add `token: !secret \(account.provider)`")?.password(
            secret: account.provider.rawValue,
            key: "token"
        )
        let type = name(account.mapping.require("type", "add `type: cx43`"))
        let location = name(account.mapping.require("location", "add `location: fsn1`"))
        let image = account.mapping["image"]?.text(
            "`debian-13` or `debian-12`",
            where: ["debian-13", "debian-12"].contains,
            { "Trivet does not run on `\($0)`" }
        )
        guard let token, let type, let location else { return nil }
        return CloudSpec(
            provider: account.provider,
            token: token,
            type: type,
            location: location,
            image: image ?? "debian-13"
        )
    }

    static func server(_ cursor: Cursor, disks: Cursor?) -> ServerSpec {
        let own =
            cursor.isMapping
            ? account(cursor, "`server: { hetzner: { type: cx53 } }`", ["type", "location"])?.mapping : nil
        if !cursor.isMapping { _ = cursor.oneOf(CloudSpec.Provider.self) }
        let gigabytes = { (text: String) in
            ByteCount.parse(text).map { $0 >> 30 }.flatMap { (10...10_240).contains($0) ? $0 : nil }
        }
        let items = disks?.list("the sizes of its volumes, such as `disks: [100G]`") ?? []
        let volumes = items.filter { !$0.isMapping }.compactMap {
            $0.parsed("a size from 10G to 10T", as: "a valid volume size", by: gigabytes)
        }
        if volumes.count > 16 { disks?.fault("a server can have at most 16 volumes", "use fewer and larger volumes") }
        return ServerSpec(type: name(own?["type"]), location: name(own?["location"]), volumes: volumes)
    }

    private struct Account {
        var provider: CloudSpec.Provider
        var mapping: MappingCursor
    }

    private static func account(_ cursor: Cursor, _ example: String, _ keys: [String]) -> Account? {
        guard let all = cursor.mapping(example, known: CloudSpec.Provider.allCases.map(\.rawValue)) else { return nil }
        if all.entries.isEmpty { cursor.fault("no provider is named in the cloud settings", "use \(example)") }
        guard let entry = all.entries.first, let provider = CloudSpec.Provider(rawValue: entry.key) else { return nil }
        return entry.value.mapping(example, known: keys).map { Account(provider: provider, mapping: $0) }
    }

    private static func name(_ cursor: Cursor?) -> String? {
        cursor?.text(
            "the provider's name for the server type or location, such as `cx43` or `fsn1`",
            as: "a valid server type or location",
            where: { Names.isLabel($0.lowercased()) }
        )?.lowercased()
    }
}

extension EstateValidator {
    /// Catches configuration errors that would otherwise appear only after paid servers have been provisioned.
    func cloud() {
        let ordered = hosts.filter { $0.host.server != nil }
        guard let first = ordered.first else { return }
        if root["cloud"] == nil {
            first.ssh.fault(
                "this host is a cloud server, but no cloud account is configured",
                "add `cloud: { hetzner: { token: !secret hetzner, location: fsn1, type: cx43 } }`"
            )
        }
        if estate.network.admin.isEmpty, estate.network.ssh != .anywhere {
            (root["network"] ?? first.ssh).fault(
                "the firewall of new servers would lock you out, because `network.admin` allows no IPv4 address to use SSH",
                "set `network.ssh: anywhere`, or add your own IPv4 address: `network: { admin: [198.51.100.7] }`"
            )
        }
        let range = estate.network.privateRange
        if let range, range.length < 16 || range.length > 24 || range.base >> 16 == 0x0AC9 {
            root["network"]?.mappingValue("private")?.fault(
                "`\(range)` is not a valid range for a cloud network",
                "use a /16 to /24 outside of the Swarm's 10.201.0.0/16, such as `10.0.0.0/24`"
            )
        }
        for written in ordered {
            if range == nil, hosts.count == 1 {
                written.address?.fault(
                    "a private address requires `network.private`",
                    "add `network: { private: 10.0.0.0/24 }`"
                )
            }
            if let range, AddressRange.address(written.host.address) == range.base &+ 1 {
                written.address?.fault(
                    "`\(written.host.address)` is the address of the cloud's gateway",
                    "begin with the second address of \(range)"
                )
            }
            if written.host.name.count + estate.name.count > 48 {
                written.ssh.fault(
                    "the server's name would be too long",
                    "shorten the host and estate names to at most 48 characters in total"
                )
            }
        }
    }
}
