import Escaping

/// One directive of an nginx configuration, with its block if it has one.
struct NginxDirective: Equatable {
    /// The name and the arguments as they were written, including quotes and escapes.
    var words: [String]
    var block: [NginxDirective]?
    /// The file and line on the old server, such as `/etc/nginx/nginx.conf:12`.
    var place = ""

    var name: String { Self.unquoted(words.first ?? "") }
    var arguments: [String] { words.dropFirst().map(Self.unquoted) }
    /// The first argument, or an empty string.
    var value: String { arguments.first ?? "" }

    /// The directives in the block. The entries of a lookup table, such as `map`, are not directives.
    var children: [NginxDirective] { isTable ? [] : block ?? [] }
    var isTable: Bool { ["map", "geo", "types", "split_clients", "charset_map"].contains(name) }

    /// Names the directive for the operator. It omits the arguments that could be secret.
    var summary: String {
        let count = name == "location" ? words.count : name.hasSuffix("_header") || name.hasSuffix("_param") ? 2 : 1
        return "`\(words.prefix(count).joined(separator: " "))` at \(place)"
    }

    /// Whether the directive concerns only TLS, listening or logs, which the edge and Docker provide after a move.
    var isProvidedByEstate: Bool {
        let names = ["listen", "ssl", "http2", "http3", "access_log", "error_log", "log_format", "open_log_file_cache"]
        let pattern = words.joined()
        // A pattern with an alternative or a negation also concerns other paths.
        let isChallenge =
            name == "location" && pattern.containsBytes("well-known/acme-challenge") && !pattern.containsByte(of: "|!")
        return names.contains(name) || ["ssl_", "http2_", "http3_", "quic_"].contains(where: name.hasBytePrefix)
            || isChallenge
    }

    private static func unquoted(_ word: String) -> String {
        guard word.hasBytePrefix("\"") || word.hasBytePrefix("'") else { return word }
        return String(decoding: word.utf8.dropFirst().dropLast(), as: UTF8.self)
    }
}

extension [NginxDirective] {
    /// These directives and all directives inside their blocks.
    var flattened: [NginxDirective] { flatMap { [$0] + $0.children.flattened } }

    func named(_ names: String...) -> [NginxDirective] { filter { names.contains($0.name) } }

    /// Transforms the directives at every depth. A directive for which the closure returns nil is removed.
    func rewritten(by change: (NginxDirective) -> NginxDirective?) -> [NginxDirective] {
        var result: [NginxDirective] = []
        for directive in self {
            guard var changed = change(directive) else { continue }
            if !changed.isTable, let block = changed.block { changed.block = block.rewritten(by: change) }
            result.append(changed)
        }
        return result
    }

    func text(indent: String = "") -> String {
        map { directive -> String in
            let head = indent + directive.words.joined(separator: " ")
            guard let block = directive.block else { return "\(head);\n" }
            return "\(head) {\n\(block.text(indent: indent + "    "))\(indent)}\n"
        }.joined()
    }
}
