import Escaping

/// Validates the names and addresses in estate and Compose files.
package enum Names {
    static func isEstate(_ text: String) -> Bool {
        guard let first = text.utf8.first, isLower(first) else { return false }
        return text.utf8.count <= 39 && text.utf8.allSatisfy { isLower($0) || isDigit($0) || $0 == dash }
    }

    /// Whether the text is a DNS label of up to 63 lower-case letters, digits and inner dashes.
    package static func isLabel(_ text: String) -> Bool {
        guard let first = text.utf8.first, let last = text.utf8.last, first != dash, last != dash else { return false }
        return text.utf8.count <= 63 && text.utf8.allSatisfy { isLower($0) || isDigit($0) || $0 == dash }
    }

    /// Whether the text is a lower-case host name. Single labels such as `localhost` are valid, but IPv4 addresses are
    /// not.
    package static func isHostName(_ text: String) -> Bool {
        let labels = text.split(separator: ".", omittingEmptySubsequences: false)
        return text.utf8.count <= 253 && labels.allSatisfy { isLabel(String($0)) } && AddressRange.address(text) == nil
    }

    package static func isStack(_ text: String) -> Bool {
        guard let first = text.utf8.first, isLower(first) || isDigit(first) else { return false }
        return text.utf8.count <= 40
            && text.utf8.allSatisfy { isLower($0) || isDigit($0) || $0 == dash || $0 == underscore }
    }

    /// Whether the text is a valid name for a Compose service, volume, network, config or secret.
    static func isCompose(_ text: String) -> Bool {
        isWord(text, with: "-_.", upTo: 63)
    }

    /// Whether the text is a valid service or network name. Swarm prefixes it with the stack's name and uses the result
    /// as a DNS label.
    static func isService(_ text: String, in stack: String) -> Bool {
        isWord(text, with: "-_", upTo: 62 - stack.utf8.count) && text.utf8.last?.isAlphanumeric == true
    }

    /// Whether the text is valid both as a Docker volume name and as a directory name.
    package static func isVolume(_ text: String) -> Bool {
        text.utf8.count >= 2 && isWord(text, with: "-_.", upTo: 128)
    }

    /// Whether the text is an absolute path under `/dev` without empty, `.` or `..` components.
    package static func isDevice(_ text: String) -> Bool {
        let parts = text.splitBytes(at: "/", keepingEmpty: true).dropFirst()
        return text.hasBytePrefix("/dev/") && text.utf8.allSatisfy { isNameByte($0) || "/:+@=,".utf8.contains($0) }
            && parts.allSatisfy { !["", ".", ".."].contains($0) }
    }

    /// Whether a device name, such as `/dev/sdb`, depends on the order in which the kernel detects disks.
    package static func isUnstableDevice(_ text: String) -> Bool {
        ["/dev/sd", "/dev/vd", "/dev/xvd", "/dev/nvme"].contains { text.hasPrefix($0) }
    }

    package static func isSecret(_ text: String) -> Bool {
        isWord(text, with: "-_.", upTo: 64)
    }

    /// Whether the text is a valid database name. It must not name a system database, and must be safe as a directory
    /// name and unquoted in a shell.
    package static func isDatabase(_ text: String) -> Bool {
        let own = ["mysql", "information_schema", "performance_schema", "sys"]
        return isWord(text, with: "-_", upTo: 64) && !own.contains(text.lowercased())
    }

    /// Whether the text is a valid database user name. System accounts and the `public` role are reserved.
    static func isDatabaseUser(_ text: String) -> Bool {
        let own = ["root", "mysql", "mariadb.sys", "public", "debian-sys-maint", "trivet", "prometheus"]
        return isWord(text, with: "-_.", upTo: 64) && !own.contains(text.lowercased())
    }

    /// Whether a file at this path would make its directory a Git repository or a Trivet estate. Such a file is
    /// dangerous if untrusted, because Git and Trivet settings can run commands.
    package static func isProjectMarkerFile(_ path: String) -> Bool {
        Paths.components(of: path).contains(".git") || ["HEAD", "trivet.yaml"].contains(Paths.name(of: path))
    }

    package static func isVariable(_ text: String) -> Bool {
        guard let first = text.utf8.first, !isDigit(first) else { return false }
        return text.utf8.allSatisfy { isAlphanumeric($0) || $0 == underscore }
    }

    /// Whether the text is a safe user or host name for OpenSSH, which would parse a leading dash as an option.
    static func isLogin(_ text: String) -> Bool {
        guard let first = text.utf8.first, first != dash else { return false }
        return text.utf8.allSatisfy(isNameByte)
    }

    /// Whether the text has the form `host` or `host:port`, like the registry in an image name.
    static func isServer(_ text: String) -> Bool {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count <= 2 else { return false }
        let named = isHostName(parts[0].lowercased()) || AddressRange.address(String(parts[0])) != nil
        return named && (parts.count == 1 || port(String(parts[1])) != nil)
    }

    static func isEmail(_ text: String) -> Bool {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        return parts.count == 2 && !parts[0].isEmpty && isHostName(parts[1].lowercased())
            && parts[0].utf8.allSatisfy { isNameByte($0) || "+'&=/".utf8.contains($0) }
    }

    /// Whether the text looks like a URL: it contains a slash and only printable ASCII characters that URLs allow.
    static func isURL(_ text: String) -> Bool {
        text.splitBytes(at: "/").count > 1
            && text.utf8.allSatisfy { (33...126).contains($0) && !"\"<>\\`".utf8.contains($0) }
    }

    package static func port(_ text: String) -> Int? {
        guard text.utf8.allSatisfy(isDigit), let port = Int(text), (1...65535).contains(port) else { return nil }
        return port
    }

    /// Whether a name starts with a letter or digit, and contains only those and the given punctuation.
    private static func isWord(_ text: String, with punctuation: String, upTo length: Int) -> Bool {
        text.utf8.first?.isAlphanumeric == true && text.utf8.count <= length
            && text.utf8.allSatisfy { $0.isAlphanumeric || punctuation.utf8.contains($0) }
    }

    private static let dash = UInt8(ascii: "-")
    private static let underscore = UInt8(ascii: "_")
    private static func isLower(_ byte: UInt8) -> Bool { (97...122).contains(byte) }
    static func isDigit(_ byte: UInt8) -> Bool { (48...57).contains(byte) }
    static func isAlphanumeric(_ byte: UInt8) -> Bool { isDigit(byte) || isLower(byte | 32) }
    private static func isNameByte(_ byte: UInt8) -> Bool {
        isAlphanumeric(byte) || byte == dash || byte == underscore || byte == UInt8(ascii: ".")
    }
}
