import Escaping

/// A directive of Apache's configuration, or a section with the directives inside it.
package struct ApacheDirective: Equatable, Sendable {
    private static let maximumDepth = 32

    /// The name as it was written, without angle brackets.
    package var name: String
    /// The arguments as they were written, with their quotes.
    package var argumentText: String
    /// The directives inside a section. It is nil for a simple directive.
    package var children: [ApacheDirective]?
    package var file: String
    package var line: Int?

    package init(
        name: String,
        argumentText: String,
        children: [ApacheDirective]?,
        file: String = "",
        line: Int? = nil
    ) {
        self.name = name
        self.argumentText = argumentText
        self.children = children
        self.file = file
        self.line = line
    }

    /// The name in lower case, since Apache ignores its case.
    package var key: String { name.lowercased() }

    /// Names the directive and its place for the operator. It omits the arguments, which may contain a secret.
    package var description: String {
        "`\(name)`" + (file.isEmpty ? "" : " in \(file)") + (line.map { ", line \($0)," } ?? "")
    }

    /// The arguments without their quotes.
    package var arguments: [String] {
        var words: [String] = []
        var rest = Array(argumentText.utf8)[...]
        while let first = rest.popFirst() {
            guard !" \t".utf8.contains(first) else { continue }
            let isQuoted = "\"'".utf8.contains(first)
            let ends: [UInt8] = isQuoted ? [first] : Array(" \t".utf8)
            var word: [UInt8] = isQuoted ? [] : [first]
            while let byte = rest.popFirst(), !ends.contains(byte) {
                let isEscape = byte == UInt8(ascii: "\\") && (rest.first == byte || isQuoted && rest.first == first)
                word.append(isEscape ? rest.removeFirst() : byte)
            }
            words.append(String(decoding: word, as: UTF8.self))
        }
        return words
    }

    /// The directive as lines of a configuration file.
    package var lines: [String] {
        let head = argumentText.isEmpty ? name : "\(name) \(argumentText)"
        guard let children else { return [head] }
        let body: [String] = children.flatMap(\.lines).map { "    " + $0 }
        return ["<\(head)>"] + body + ["</\(name)>"]
    }

    /// Parses an `.htaccess` file or the output of `apache2 -D DUMP_CONFIG`. In that output, Apache has already
    /// resolved includes, variables, macros, `<IfModule>` and `<IfDefine>`.
    ///
    /// - Returns: no directives if the sections are nested too deeply.
    package static func parse(_ text: String, file: String = "") -> [ApacheDirective] {
        let lines = SourceLine.all(in: text, file: file)
        var open = [ApacheDirective(name: "", argumentText: "", children: [])]
        func close() {
            guard open.count > 1, let section = open.popLast() else { return }
            open[open.count - 1].children?.append(section)
        }
        for (index, line) in lines.enumerated() {
            guard !line.text.hasBytePrefix("</") else {
                close()
                continue
            }
            guard open.count <= maximumDepth else { return [] }
            open.append(line.directive)
            // The dump omits the closing tag of an empty section.
            let isEmpty = line.number != nil && (lines.dropFirst(index + 1).first?.indent ?? 0) <= line.indent
            if isEmpty || !line.text.hasBytePrefix("<") { close() }
        }
        while open.count > 1 { close() }
        return open[0].children ?? []
    }

    private struct SourceLine {
        var text: String
        var indent: Int
        var file: String
        var number: Int?

        /// Returns the lines that are not comments. The dump's comments state where the next line came from.
        static func all(in text: String, file: String) -> [SourceLine] {
            var all: [SourceLine] = []
            var file = file
            var number: Int?
            for line in text.splitBytes(atAnyOf: "\r\n") {
                let content = trimmed(line[...])
                if content.hasBytePrefix("# In file: ") {
                    file = content.trimmingBytePrefix("# In file: ")
                } else if content.hasBytePrefix("#") {
                    number = content.hasByteSuffix(":") ? Int(trimmed(content.dropFirst().dropLast())) : nil
                } else if !content.isEmpty {
                    let indent = line.prefix(while: \.isWhitespace).count
                    all.append(SourceLine(text: content, indent: indent, file: file, number: number.take()))
                }
            }
            return all
        }

        var directive: ApacheDirective {
            let isSection = text.hasBytePrefix("<")
            let inner = isSection ? text[..<(text.lastIndex(of: ">") ?? text.endIndex)].dropFirst() : text[...]
            let name = inner.prefix { !$0.isWhitespace }
            return ApacheDirective(
                name: String(name),
                argumentText: Self.trimmed(inner[name.endIndex...]),
                children: isSection ? [] : nil,
                file: file,
                line: number
            )
        }

        private static func trimmed(_ text: Substring) -> String {
            var rest = text.drop(while: \.isWhitespace)
            while rest.last?.isWhitespace == true { rest.removeLast() }
            return String(rest)
        }
    }
}

extension [ApacheDirective] {
    /// The directives at every depth, in the order of the file.
    package var flattened: [ApacheDirective] { flatMap { [$0] + ($0.children?.flattened ?? []) } }

    package func named(_ keys: String...) -> [ApacheDirective] { filter { keys.contains($0.key) } }

    /// Replaces the directives at every depth. A directive is removed if `change` returns nil for it.
    package func rewritten(_ change: (ApacheDirective) -> ApacheDirective?) -> [ApacheDirective] {
        compactMap { directive in
            guard var changed = change(directive) else { return nil }
            changed.children = changed.children?.rewritten(change)
            return changed
        }
    }
}
