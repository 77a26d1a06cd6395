import Escaping
import Estate

/// One `server` block of an nginx configuration.
struct NginxServer: Equatable {
    var directive: NginxDirective

    /// The directives that determine the responses.
    var rules: [NginxDirective] { directive.children.rewritten { $0.isProvidedByEstate ? nil : $0 } }

    private var declaredNames: [String] {
        directive.children.named("server_name").flatMap(\.arguments).map { $0.lowercased() }
    }

    /// The host names that can become routes. `.example.org` stands for `example.org` and its subdomains.
    var names: [String] {
        declaredNames.map { $0.trimmingBytePrefix(".") }.filter { name in
            Names.isHostName(name) && name.containsByte(of: ".")
        }.unique
    }

    var namePatterns: [String] { declaredNames.filter { $0.hasBytePrefix(".") || $0.containsByte(of: "*~") } }

    var isSecure: Bool {
        directive.children.contains { $0.words == ["ssl", "on"] || $0.name == "ssl_certificate" }
            || listeners.contains { $0.arguments.contains("ssl") || $0.value == "443" }
    }

    var listeners: [NginxDirective] { directive.children.named("listen") }

    /// The directories and programs from which the block takes its pages.
    var sources: Set<String> { Set(rules.flattened.named("root", "proxy_pass").map(\.value)) }

    /// Whether the block serves pages on a port without TLS, and has no condition that redirects those requests.
    var servesPlainHTTP: Bool {
        let hasPlainPort = !isSecure || listeners.contains { $0.value == "80" || $0.value.hasByteSuffix(":80") }
        let redirects = rules.named("if").flatMap(\.children).flatMap(\.arguments).contains {
            $0.hasBytePrefix("https://")
        }
        return hasPlainPort && !onlyRedirects && !redirects
    }

    /// Whether the block listens only on loopback, private or VPN addresses, or on Unix sockets.
    var isPrivate: Bool {
        let ranges = ["127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"]
        return !listeners.isEmpty
            && listeners.map(\.value).allSatisfy { address in
                ["localhost", "unix:", "[::1]", "[fd"].contains(where: address.hasBytePrefix)
                    || ranges.contains { AddressRange($0)?.contains(address.bytes(before: ":")) == true }
            }
    }

    /// The directives of `location /`, followed by those of the block itself.
    var frontPageRules: [NginxDirective] {
        let front = rules.named("location").filter { $0.arguments == ["/"] || $0.arguments == ["^~", "/"] }
        return front.flatMap(\.children) + rules
    }

    /// Whether the block responds to every request with a redirect or a fixed status.
    var onlyRedirects: Bool {
        let isFinal = { (rule: NginxDirective) -> Bool in
            let matchesAll = ["^", "^(.*)", "^(.*)$", "^/(.*)", "^/(.*)$"].contains(rule.value)
            let leaves = rule.arguments.contains { $0.containsBytes("://") }
            return rule.name == "return" || (rule.name == "rewrite" && matchesAll && leaves)
        }
        return (rules.named("location").count == 1 ? frontPageRules : rules).contains(where: isFinal)
    }

    /// The host names that the block's redirects name literally.
    var redirectTargets: [String] {
        rules.flattened.named("return", "rewrite").flatMap(\.arguments).compactMap { argument in
            argument.bytes(after: "://")?.bytes(before: "/").bytes(before: "$")
        }
    }
}
