import Escaping

/// A directive of a Caddyfile or of nginx's configuration, with the directives in its block.
package struct ProxyDirective {
    package static let maximumDepth = 8

    package var name: String
    package var arguments: [String]
    package var children: [ProxyDirective]

    package init(words: [String], children: [ProxyDirective] = []) {
        name = words.first ?? ""
        arguments = Array(words.dropFirst())
        self.children = children
    }

    package var words: [String] { [name] + arguments }

    /// Whether this directive or one inside it has the name.
    package func has(_ wanted: String) -> Bool { name == wanted || children.contains { $0.has(wanted) } }

    /// Splits text at white space outside double quotes, and drops a comment.
    package static func split(_ line: String) -> [String] {
        var words: [[UInt8]] = [[]]
        var isQuoted = false
        for byte in line.utf8 {
            if byte == UInt8(ascii: "\"") {
                isQuoted.toggle()
            } else if !isQuoted, byte <= 0x20 {
                words.append([])
            } else if !isQuoted, byte == UInt8(ascii: "#"), words[words.count - 1].isEmpty {
                break
            } else {
                words[words.count - 1].append(byte)
            }
        }
        return words.filter { !$0.isEmpty }.map { String(decoding: $0, as: UTF8.self) }
    }

    /// Parses a Caddyfile. Returns nil if its braces do not match.
    package static func parse(_ text: String) -> [ProxyDirective]? {
        var open = [ProxyDirective(words: [])]
        var words: [String] = []
        for line in text.splitBytes(at: "\n") {
            let tokens: [String] = split(line) + [";"]
            for token in tokens {
                guard ["{", "}", ";"].contains(token) else {
                    words.append(token)
                    continue
                }
                if token == "{" {
                    open.append(ProxyDirective(words: words))
                } else if !words.isEmpty {
                    open[open.count - 1].children.append(ProxyDirective(words: words))
                }
                words = []
                guard open.count <= maximumDepth else { return nil }
                guard token == "}" else { continue }
                guard let block = open.popLast(), !open.isEmpty else { return nil }
                open[open.count - 1].children.append(block)
            }
        }
        return open.count == 1 ? open[0].children : nil
    }
}
