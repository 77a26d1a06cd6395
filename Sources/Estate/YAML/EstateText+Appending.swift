import Escaping

/// Appends entries where the order matters, as under `hosts`.
extension EstateText {
    /// Returns the estate file with an entry at the end of a mapping, or nil if its layout does not allow the insertion.
    package static func appending(_ key: String, _ value: YAMLValue, to path: [String], in text: String) -> String? {
        func node(in text: String) -> YAMLNode? { path.reduce(YAMLNode.read(text)) { $0?[$1] } }
        guard let old = node(in: text), let last = old.entries.last, old[key] == nil,
            let start = TextPositions.index(of: old.position, in: text)
        else { return nil }
        let entry = "\(YAMLWriter.scalar(key)): \(value.flow)"
        let result: String? =
            text[start] == "{" ? appending(entry, toFlowAt: start, in: text) : appending(entry, after: last, in: text)
        return result.flatMap(node)?.entries.map(\.key) == old.entries.map(\.key) + [key] ? result : nil
    }

    /// Rewrites the short form `box: LOGIN` as a mapping, so that keys can be added to it.
    package static func expanding(host name: String, in text: String) -> String? {
        guard let node = YAMLNode.read(text)?["hosts"]?[name] else { return nil }
        guard let login = node.text else { return text }
        guard let start = TextPositions.index(of: node.position, in: text) else { return nil }
        let quotes: Int = "'\"".contains(text[start]) ? 1 : 0
        guard text[start...].dropFirst(quotes).hasPrefix(login) else { return nil }
        let mapping = YAMLValue.mapping([.init(key: "ssh", value: .plain(login))])
        return text[..<start] + mapping.flow + text[start...].dropFirst(login.count + 2 * quotes)
    }

    /// Inserts a line after the last one that belongs to a block mapping. Comments that follow stay below.
    private static func appending(_ entry: String, after last: YAMLNode.Entry, in text: String) -> String {
        let end = text.contains("\r\n") ? "\r\n" : "\n"
        var lines: [Substring] = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
        var place: Int = min(last.position.line, lines.count)
        for (index, line) in lines.enumerated().dropFirst(place) {
            let indentation: Int = line.prefix { $0 == " " }.count
            guard let first = line.dropFirst(indentation).first, first != "#" else { continue }
            guard indentation >= last.position.column - 1 else { break }
            place = index + 1
        }
        lines.insert(String(repeating: " ", count: last.position.column - 1) + entry[...], at: place)
        if lines.last?.isEmpty == false { lines.append("") }
        return lines.joined(separator: end)
    }

    /// Inserts an entry after the last value before the brace that closes a flow mapping.
    private static func appending(_ entry: String, toFlowAt start: String.Index, in text: String) -> String? {
        var depth = 0
        var last: String.Index = start
        var closer: Character?
        for index in text[start...].indices {
            let character: Character = text[index]
            let follows: Character = index == start ? " " : text[text.index(before: index)]
            if closer == "\n" {
                if character.isNewline { closer = nil }
                continue
            } else if closer != nil {
                if character == closer { closer = nil }
            } else if character == "#", follows.isWhitespace {
                closer = "\n"
                continue
            } else if "\"'".contains(character), follows.isWhitespace || "{[,".contains(follows) {
                closer = character
            } else if character == "{" || character == "}" {
                depth += character == "{" ? 1 : -1
            }
            guard depth > 0 else {
                return text[...last] + (text[last] == "," ? " " : ", ") + entry + text[last...].dropFirst()
            }
            if !character.isWhitespace { last = index }
        }
        return nil
    }
}
