/// Escapes special characters so that a string can be embedded in another language. Unlike ``Quote``, it adds no
/// quotes.
package enum Escape {
    /// Escapes a string for use inside a double-quoted YAML scalar.
    package static func yaml(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { byte in
            (32...126).contains(byte) && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
        }
        guard !isPlain else { return text }
        var output = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": output += #"\""#
            case "\\": output += #"\\"#
            case "\n": output += #"\n"#
            case "\r": output += #"\r"#
            case "\t": output += #"\t"#
            case "\0"..."\u{1f}", "\u{7f}"..."\u{9f}", "\u{2028}", "\u{2029}", "\u{feff}", "\u{fffe}", "\u{ffff}":
                output += #"\u"# + Digits.padded(scalar.value, to: 4, radix: 16)
            default: output.unicodeScalars.append(scalar)
            }
        }
        return output
    }

    /// Doubles dollar signs, so that Compose and systemd do not expand `$NAME`.
    package static func dollars(_ text: String) -> String { text.replacingBytes("$", with: "$$") }

    /// Escapes an argument for a command line in a systemd unit. The argument must not contain spaces.
    package static func systemdArgument(_ text: String) -> String { text.escaping(["$": "$$", "\\": #"\\"#]) }

    /// Returns the string as it would be escaped in a shell command: unquoted, inside double quotes and inside single
    /// quotes.
    package static func shellSpellings(_ text: String) -> [String] {
        [text.backslashing(#"\$`"' !&;|<>()*?#"#), text.backslashing(#"\$`""#), text.escaping(["'": #"'\''"#])]
    }

    /// Escapes a single line for use inside a single-quoted YAML scalar.
    package static func singleQuotedYAML(_ text: String) -> String { text.escaping(["'": "''"]) }

    /// Escapes braces, so that Caddy expands no placeholder. Caddy ignores escapes in text without an opening brace.
    package static func caddy(_ text: String) -> String { text.containsBytes("{") ? text.backslashing("{}") : text }

    /// Escapes percent signs in the command of a crontab entry.
    package static func cron(_ text: String) -> String { text.backslashing("%") }

    /// Escapes one line of Markdown so that it cannot produce HTML, links or emphasis. Code spans are preserved.
    package static func markdown(_ line: String) -> String {
        let prose = { (text: String) in text.escaping(["&": "&amp;", "<": "&lt;"]).backslashing(#"\`*[]"#) }
        let parts = line.splitBytes(at: "`", keepingEmpty: true)
        // With unpaired or doubled backticks, Markdown would find different code spans, so escape the whole line.
        guard !parts.count.isMultiple(of: 2), !line.containsBytes("``") else { return prose(line) }
        return parts.enumerated().map { index, part in index.isMultiple(of: 2) ? prose(part) : part }.joined(
            separator: "`"
        )
    }

    /// Escapes SQL wildcards for a `LIKE` pattern or for the database name in a `GRANT`.
    package static func sqlPattern(_ text: String) -> String { text.backslashing(#"\_%"#) }

    /// Escapes a path for a pattern with wildcards, such as restic's `--include`.
    package static func glob(_ path: String) -> String { path.backslashing(#"\*?[]"#) }

    package static func regularExpression(_ text: String) -> String { text.backslashing(#"\.+*?()|[]{}^$"#) }

    /// Escapes a tmux argument, so that tmux neither expands `#{…}` nor runs `#(…)`.
    package static func tmuxFormat(_ text: String) -> String { text.escaping(["#": "##"]) }

    /// Escapes a string for use in HTML text or a quoted attribute.
    package static func html(_ text: String) -> String {
        text.escaping(["&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;", "'": "&#39;"])
    }

    /// Percent-encodes one URL path segment, query name or query value.
    package static func url(_ text: String) -> String {
        text.utf8.map { byte in
            let isPlain = byte.isAlphanumeric || "-._~".utf8.contains(byte)
            return isPlain ? String(Unicode.Scalar(byte)) : "%" + Digits.hex([byte]).uppercased()
        }.joined()
    }
}

extension String {
    /// Replaces ASCII characters. In UTF-8, their bytes are never part of another code point.
    func escaping(_ replacements: KeyValuePairs<Unicode.Scalar, String>) -> String {
        var output: [UInt8] = []
        output.reserveCapacity(utf8.count)
        for byte in utf8 {
            if let replacement = replacements.first(where: { $0.key.value == byte }) {
                output += replacement.value.utf8
            } else {
                output.append(byte)
            }
        }
        return String(decoding: output, as: UTF8.self)
    }

    fileprivate func backslashing(_ special: String) -> String {
        let bytes = utf8.flatMap { byte in special.utf8.contains(byte) ? [UInt8(ascii: "\\"), byte] : [byte] }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension UInt8 {
    /// Whether the byte is an ASCII letter or digit.
    package var isAlphanumeric: Bool { (0x30...0x39).contains(self) || (0x61...0x7a).contains(self | 0x20) }
}

extension Escape {
    /// Builds a URL query string, including the leading question mark. Returns an empty string if there are no items.
    package static func query(_ items: [(String, String)]) -> String {
        guard !items.isEmpty else { return "" }
        return "?" + items.map { name, value in "\(url(name))=\(url(value))" }.joined(separator: "&")
    }
}
