import Escaping

/// Parses the estate file's `edge:` section, which configures ingress and HTTPS.
enum EdgeReader {
    static func read(_ cursor: Cursor) -> EdgeSpec {
        if case .scalar("acme", _) = cursor.node.content, cursor.node.tag == nil { return EdgeSpec(acme: ACMESpec()) }
        guard
            let mapping = cursor.mapping(
                "`edge: acme`, or `edge: { acme: { email: ops@weather.example } }`",
                known: ["port", "cloudflare", "acme", "internal", "routes", "page"]
            )
        else { return EdgeSpec() }
        let names = mapping["internal"]?.list("a list of names, such as `internal: [console.weather.internal]`") ?? []
        var spec = EdgeSpec(
            port: mapping["port"]?.port("a number from 1 to 65535, such as `port: 80`") ?? 80,
            cloudflare: mapping["cloudflare"].flatMap(cloudflare),
            acme: mapping["acme"].flatMap(acme),
            internalNames: names.compactMap {
                $0.hostName("a route's name, such as `console.weather.internal`", allowsWildcard: true)
            }
        )
        spec.routes = mapping["routes"].map(RoutesReader.ofEdge) ?? []
        spec.pageFile = mapping["page"]?.edgeFile("an HTML file, such as `page: error.html`")
        if let acme = mapping["acme"], mapping["cloudflare"] != nil {
            acme.fault(
                "`acme` opens ports that `cloudflare` makes unnecessary",
                "keep one of the two; Cloudflare has certificates of its own"
            )
        }
        if spec.port != 80, let port = mapping["port"], mapping["acme"] != nil {
            port.fault("the certificate authority validates domains on port 80", "set `port: 80`, or leave it out")
        }
        return spec
    }

    /// Parses `console:` and returns the host name of Trivet's web console.
    static func console(_ cursor: Cursor) -> String? {
        let example = "`console: { name: console.weather.example }`"
        return cursor.mapping(example, known: ["name", "groups"])?.require("name", "add \(example)").flatMap {
            $0.hostName("the console's host name, such as `name: console.weather.example`")
        }
    }

    private static func acme(_ cursor: Cursor) -> ACMESpec? {
        guard
            let mapping = cursor.mapping(
                "`acme: { email: ops@weather.example }`",
                known: ["email", "ca", "root", "dns"]
            )
        else { return nil }
        let email = mapping["email"]?.text(
            "an email address, such as `email: ops@weather.example`",
            as: "a valid email address",
            where: Names.isEmail
        )
        let directory = mapping["ca"]?.text(
            "the directory of an ACME server, such as `ca: https://ca.weather.internal/acme/directory`",
            as: "a valid HTTPS URL",
            where: { $0.hasBytePrefix("https://") && Names.isURL($0) }
        )
        var spec = ACMESpec(
            email: email,
            directory: directory ?? ACMESpec.letsEncrypt,
            root: mapping["root"]?.text("a PEM file next to the estate file, such as `root: ca.pem`"),
            dns: DNSChallengeReader.read(in: mapping)
        )
        spec.managesRecords = mapping["dns"]?.mappingValue("records")?.flag() ?? false
        return spec
    }

    private static func cloudflare(_ cursor: Cursor) -> CloudflareSpec? {
        let example = "`cloudflare: { account: …, zones: [weather.example], token: !secret cloudflare }`"
        guard
            let mapping = cursor.mapping(example, known: ["account", "zones", "token", "network", "protect"])
        else { return nil }
        let account = mapping.require("account", "add the account ID from the URL of the Cloudflare dashboard")?
            .text(
                "the 32-character account ID from the URL of the Cloudflare dashboard",
                as: "a valid Cloudflare account ID",
                where: { $0.utf8.count == 32 && $0.utf8.allSatisfy(Names.isAlphanumeric) }
            )
        let zones =
            mapping.require("zones", "add `zones: [weather.example]`")?
            .list("a list of domains, such as `zones: [weather.example]`") ?? []
        let token = mapping.require("token", "add `token: !secret cloudflare`")?.password(
            secret: "cloudflare",
            key: "token"
        )
        let network = mapping["network"]?.text(
            "`network: true` or `network: false`",
            where: { ["true", "false"].contains($0) },
            { "`\($0)` is neither true nor false" }
        )
        return CloudflareSpec(
            account: account ?? "",
            zones: zones.compactMap { $0.hostName("a domain, such as `weather.example`") }.sorted(),
            token: token ?? SecretReference("cloudflare"),
            network: network == "true",
            protected: (mapping["protect"].map(protected) ?? []).sorted { $0.hostName < $1.hostName }
        )
    }

    private static func protected(_ cursor: Cursor) -> [ProtectedName] {
        let example = "`protect: { console.weather.example: [mildred@weather.example, \"@weather.example\"] }`"
        return (cursor.mapping(example)?.entries ?? []).map { entry in
            let people =
                entry.value.list("a list of email addresses, such as `[mildred@weather.example, \"@weather.example\"]`")
                ?? []
            if people.isEmpty {
                entry.value.fault("the list of allowed users is empty", "add at least one email address")
            }
            return ProtectedName(
                hostName: entry.routeKey.name,
                people: people.compactMap { person in
                    person.text(
                        "an email address, or `\"@weather.example\"` for a whole domain",
                        as: "a valid email address",
                        where: { Names.isEmail($0) || ($0.hasPrefix("@") && Names.isHostName(String($0.dropFirst()))) }
                    )
                }
            )
        }
    }
}
