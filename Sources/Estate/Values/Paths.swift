/// Paths as texts.
package enum Paths {
    /// Empty for a file of the directory from which paths count.
    package static func directory(of path: String) -> String {
        path.lastIndex(of: "/").map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? ""
    }

    package static func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }

    /// Without `.`, and with `..` at the beginning alone.
    package static func join(_ directory: String, _ path: String) -> String {
        if path.hasPrefix("/") { return path }
        var parts: [Substring] = []
        for part in "\(directory)/\(path)".split(separator: "/") where part != "." {
            if part == "..", let last = parts.last, last != ".." { parts.removeLast() } else { parts.append(part) }
        }
        return (directory.hasPrefix("/") ? "/" : "") + parts.joined(separator: "/")
    }

    /// What follows in a path behind the part that it shares with a directory.
    package static func rest(of path: String, behind directory: String) -> String {
        let parts = path.split(separator: "/")
        return parts.dropFirst(zip(parts, directory.split(separator: "/")).prefix { $0 == $1 }.count).joined(
            separator: "/"
        )
    }

    /// Its letters and digits, with a dash for all that stands between them.
    package static func slug(_ text: String) -> String {
        text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.joined(separator: "-")
    }
}
