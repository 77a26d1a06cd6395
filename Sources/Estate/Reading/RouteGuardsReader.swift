import Escaping

/// Parses who may use a route: its `allow`, `login` and `open`, and the console's `groups`.
enum RouteGuardsReader {
    private static let allowExample = "a list such as `allow: [198.51.100.0/24]`, or `allow: any`"
    private static let loginExample = "a list of people and groups, such as `login: [editors]`, or `login: off`"
    private static let nameExample = "up to 128 letters, digits, dashes and underscores"

    static func read(_ mapping: MappingCursor, into route: inout WrittenRoute) {
        // Other keys without a value count as absent, which here would leave the route open.
        for entry in mapping.entries where entry.value.node.isNull {
            if entry.key == "allow" { entry.name.fault("`allow` has no value", "use \(allowExample)") }
            if entry.key == "login" { entry.name.fault("`login` has no value", "use \(loginExample)") }
        }
        if let cursor = mapping["allow"] {
            route.directives.waivesAllow = cursor.isWord("any")
            if !route.directives.waivesAllow { route.options.allow = ranges(cursor) }
        }
        if let cursor = mapping["login"] {
            route.directives.waivesLogin = cursor.isOff && cursor.node.tag == nil
            if !route.directives.waivesLogin {
                route.options.login = (cursor.list(loginExample) ?? []).compactMap(name)
            }
        }
        let key = route.key
        let items = mapping["open"]?.list("a list of paths, such as `open: [\(key.path)/hooks]`") ?? []
        let paths: [String] = items.compactMap { openPath($0, of: key) }
        if !paths.isEmpty { route.options.openPaths = paths }
    }

    static func groups(_ cursor: Cursor) -> [String: [String]] {
        let entries = cursor.mapping("`groups: { editors: [admin] }`")?.entries ?? []
        let groupNames = Set(entries.map(\.key))
        var groups: [String: [String]] = [:]
        for entry in entries {
            _ = name(entry.name)
            let members = entry.value.list("a list of people, such as `[admin]`") ?? []
            for member in members {
                guard let text = member.node.text, groupNames.contains(text) else { continue }
                member.fault(
                    "`\(text)` is a group, and groups contain only people",
                    "list its people, or rename the group"
                )
            }
            groups[entry.key] = members.compactMap(name)
        }
        return groups
    }

    private static func name(_ cursor: Cursor) -> String? {
        cursor.text(nameExample, as: "a valid name for a person or group", where: isName)
    }

    private static func isName(_ text: String) -> Bool {
        Names.isLogin(text) && !text.containsBytes(".") && text.utf8.count <= 128
    }

    private static func ranges(_ cursor: Cursor) -> [String] {
        guard let items = cursor.list(allowExample) else { return [] }
        if items.isEmpty { cursor.fault("the list of allowed addresses is empty", "use \(allowExample)") }
        return items.compactMap(range)
    }

    private static func range(_ cursor: Cursor) -> String? {
        let example = "an address or a range, such as `198.51.100.0/24` or `\"2001:db8::/32\"`"
        guard let text = cursor.text(example) else { return nil }
        if let range = AddressRange(text) { return range.length == 32 ? "\(range)/32" : range.description }
        if let range = IPv6Range(text) { return range.length == 128 ? "\(range)/128" : range.description }
        cursor.fault("`\(text)` is not an IP address or range", "use \(example)")
        return nil
    }

    private static func openPath(_ cursor: Cursor, of key: RouteKey) -> String? {
        let example = "the whole path as visitors request it, such as `\(key.path)/hooks`"
        guard let text = cursor.text(example, where: Paths.isAbsolute, { "`\($0)` does not start with a slash" }) else {
            return nil
        }
        let path = RouteKey.normalised(path: text)
        if let diagnosis = OpenPath.diagnosis(of: text) {
            cursor.report(diagnosis)
        } else if path == key.path {
            cursor.fault("`\(text)` opens the whole route", "use a longer path, or `login: off`")
        } else if !key.covers(RouteKey(name: key.name, path: path)) {
            cursor.fault("`\(text)` is not below the route's path", "use \(example)")
        } else if OpenPath(path).isOnlyStars(after: key.path) {
            cursor.fault("`\(text)` opens nearly the whole route", "add a fixed part, as in `\(path)/hooks`")
        }
        return path
    }
}
