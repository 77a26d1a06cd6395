import Escaping
import FoundationEssentials

/// Converts the keys that `docker stack deploy` would drop, although Swarm has the same setting or an equivalent.
extension ServiceConversion {
    /// Call it after ``deployment(_:)``, because it may add a resource limit.
    func container(_ mapping: MappingCursor) {
        containerSettings.groups = plainWords(mapping["group_add"], "a group's name or number, such as `[staff, 44]`")
        containerSettings.dnsOptions = plainWords(mapping["dns_opt"], "a resolver option, such as `[\"ndots:1\"]`")
        var security = SecurityOptions()
        for item in oneOrMore(mapping["security_opt"]) { readSecurityOption(item, into: &security) }
        if security != SecurityOptions() { containerSettings.security = security }
        domainName(mapping["domainname"])
        processorQuota(mapping)
    }

    func oneOrMore(_ cursor: Cursor?, _ example: String = "a list") -> [Cursor] {
        guard let cursor else { return [] }
        return cursor.isList ? cursor.list(example) ?? [] : [cursor]
    }

    /// Reads words of printable ASCII characters. This also excludes secrets, which are filled in only in the YAML.
    private func plainWords(_ cursor: Cursor?, _ example: String) -> [String] {
        func isPlain(_ word: String) -> Bool { word.utf8.allSatisfy { $0 > 32 && $0 < 127 } }
        let words: [String] = oneOrMore(cursor).compactMap { item -> String? in
            item.text(example, as: "a plain word", where: isPlain)
        }
        return words.filter { !$0.isEmpty }.unique
    }

    private func readSecurityOption(_ cursor: Cursor, into security: inout SecurityOptions) {
        guard let text = cursor.text("an option such as `no-new-privileges:true`") else { return }
        let separator: String = text.containsBytes("=") ? "=" : ":"
        let value: String? = text.bytes(after: separator)
        switch (text.bytes(before: separator), value?.lowercased()) {
        case ("no-new-privileges", nil), ("no-new-privileges", "true"?), ("no-new-privileges", "t"?),
            ("no-new-privileges", "1"?):
            security.forbidsNewPrivileges = true
        case ("no-new-privileges", "false"?), ("no-new-privileges", "f"?), ("no-new-privileges", "0"?):
            security.forbidsNewPrivileges = false
        case ("seccomp", .some):
            readSeccomp(value ?? "", at: cursor, into: &security)
        case ("apparmor", "unconfined"?):
            security.disablesAppArmor = true
        case ("apparmor", "docker-default"?):
            security.disablesAppArmor = false
        case ("label", .some), ("disable", nil):
            cursor.note("ignored: the hosts do not use SELinux")
        default:
            cursor.fault(
                "Swarm cannot honour the security option `\(text)`",
                "use `no-new-privileges:true`, `seccomp:unconfined`, `seccomp:./profile.json` or `apparmor:unconfined`, or remove it"
            )
        }
    }

    /// Reads a seccomp mode, the path of a profile, or a profile itself, which is how `docker inspect` shows it.
    private func readSeccomp(_ value: String, at cursor: Cursor, into security: inout SecurityOptions) {
        struct Profile: Decodable { var defaultAction: String }
        security.seccomp = value == "unconfined" ? SecurityOptions.Seccomp.unconfined : nil
        security.seccompProfile = nil
        guard !["unconfined", "builtin", ""].contains(value) else { return }
        let content: String? = value.hasBytePrefix("{") ? value : stack.content(of: value, namedBy: cursor)
        guard let content, stack.faults.spend(content.utf8.count, of: .attachedBytes, at: cursor.position) else {
            return
        }
        guard (try? JSONDecoder().decode(Profile.self, from: Data(content.utf8))) != nil else {
            return cursor.fault("this is not a seccomp profile", "use a JSON file that has a `defaultAction`")
        }
        security.seccomp = .custom
        security.seccompProfile = content
    }

    private func domainName(_ cursor: Cursor?) {
        guard let cursor, let domain = cursor.text("a domain such as `example.org`"), !domain.isEmpty else { return }
        var settings: YAMLValue = output["sysctls"] ?? .mapping([])
        settings.setDefault("kernel.domainname", .text(domain))
        output["sysctls"] = settings
        cursor.note("converted to the sysctl `kernel.domainname`; for `hostname -f`, put the full name in `hostname`")
    }

    /// Converts `cpu_quota` and `cpu_period`, which are in microseconds, to a number of processors.
    private func processorQuota(_ mapping: MappingCursor) {
        func microseconds(_ key: String) -> Double? {
            let number: Double? = mapping[key]?.value(.integer)?.text.flatMap { Double($0) }
            return number.flatMap { $0 > 0 ? $0 : nil }
        }
        let period: Double = microseconds("cpu_period") ?? 100_000
        guard let quota = microseconds("cpu_quota"), let cursor = mapping["cpu_quota"] else { return }
        guard deploy["resources"]?["limits"]?["cpus"] == nil else {
            return cursor.note("ignored: `cpus` takes precedence")
        }
        let thousandths: Double = (quota / period * 1000).rounded()
        // Docker accepts no limit below 0.01.
        let processors: Double = min(max(thousandths / 1000, 0.01), 1024)
        deploy.set(["resources", "limits", "cpus"], to: .text("\(processors)"))
        cursor.note("converted to `deploy.resources.limits.cpus: \(processors)`")
    }
}
