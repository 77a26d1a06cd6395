/// Splits and compares paths by bytes, as the kernel does. Nothing here looks at the file system.
package enum Paths {
    package static func isAbsolute(_ path: String) -> Bool { path.hasBytePrefix("/") }

    /// The names between its slashes.
    package static func components(of path: String) -> [String] { path.splitBytes(at: "/") }

    /// Empty for a file of the directory from which paths count.
    package static func directory(of path: String) -> String {
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "" }
        return slash == path.startIndex ? "/" : String(decoding: path.utf8[..<slash], as: UTF8.self)
    }

    package static func name(of path: String) -> String { components(of: path).last ?? "" }

    /// An absolute path stays as it is. Any other result has no `.`, and `..` only at its start.
    package static func join(_ directory: String, _ path: String) -> String {
        if isAbsolute(path) { return path }
        var parts: [String] = []
        for part in components(of: "\(directory)/\(path)") where part != "." {
            if part == "..", let last = parts.last, last != ".." { parts.removeLast() } else { parts.append(part) }
        }
        return (isAbsolute(directory) ? "/" : "") + parts.joined(separator: "/")
    }

    /// Whether a path is relative and has no `..`, so that only a link could lead it out of its directory.
    package static func staysInside(_ path: String) -> Bool {
        !isAbsolute(path) && !path.utf8.contains(0) && !components(of: path).contains("..")
    }

    /// Whether a path is the directory itself or lies below it.
    package static func isWithin(_ path: String, _ directory: String) -> Bool {
        let inner = components(of: path)
        let outer = components(of: directory)
        return isAbsolute(path) == isAbsolute(directory) && inner.starts(with: outer, by: isSame)
            && !inner.dropFirst(outer.count).contains("..")
    }

    /// The rest of a path after the components that it shares with a directory.
    package static func rest(of path: String, behind directory: String) -> String {
        let parts = components(of: path)
        let shared = zip(parts, components(of: directory)).prefix(while: isSame).count
        return parts.dropFirst(shared).joined(separator: "/")
    }

    /// `==` takes the two spellings of an accented letter for the same name, and the kernel does not.
    private static func isSame(_ one: String, _ other: String) -> Bool { one.utf8.elementsEqual(other.utf8) }

    /// Its letters and digits, with a dash for all that stands between them.
    package static func slug(_ text: String) -> String {
        text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.joined(separator: "-")
    }
}
