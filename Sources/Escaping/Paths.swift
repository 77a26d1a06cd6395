/// Splits and compares paths byte by byte, as the kernel does. These functions never access the file system.
package enum Paths {
    package static func isAbsolute(_ path: String) -> Bool { path.hasBytePrefix("/") }

    /// Splits a path at its slashes and omits empty components.
    package static func components(of path: String) -> [String] { path.splitBytes(at: "/") }

    /// Returns the parent directory, or an empty string if the path has no slash.
    package static func directory(of path: String) -> String {
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "" }
        return slash == path.startIndex ? "/" : String(decoding: path.utf8[..<slash], as: UTF8.self)
    }

    package static func name(of path: String) -> String { components(of: path).last ?? "" }

    /// Resolves a relative path against a directory, removing `.` and all but leading `..` components. An absolute path
    /// is returned unchanged.
    package static func join(_ directory: String, _ path: String) -> String {
        if isAbsolute(path) { return path }
        var parts: [String] = []
        for part in components(of: "\(directory)/\(path)") where part != "." {
            if part == "..", let last = parts.last, last != ".." { parts.removeLast() } else { parts.append(part) }
        }
        return (isAbsolute(directory) ? "/" : "") + parts.joined(separator: "/")
    }

    /// Whether a path is relative and has no `..`, so that it can escape its base directory only through a symbolic
    /// link.
    package static func staysInside(_ path: String) -> Bool {
        !isAbsolute(path) && !path.utf8.contains(0) && !components(of: path).contains("..")
    }

    /// Whether a path is the directory itself or is inside it.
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

    /// Compares names byte by byte. Swift's `==` treats different Unicode normal forms as equal, but the kernel does
    /// not.
    private static func isSame(_ one: String, _ other: String) -> Bool { one.utf8.elementsEqual(other.utf8) }

    /// Keeps the runs of ASCII letters and digits, and joins them with dashes.
    package static func slug(_ text: String) -> String {
        text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.joined(separator: "-")
    }
}
