import Escaping

/// Removes entries and puts them back. An edit counts only if the result parses to the expected document.
extension EstateText {
    private static let placeholder = "trivet-returning-entry"

    /// Returns the estate file without the entries, or nil if its layout or an anchor does not allow that.
    package static func removing(_ entries: [EstateEntry], from text: String) -> String? {
        var text = text
        for entry in entries {
            guard let shorter = removing(entry: entry, from: text) else { return nil }
            text = shorter
        }
        return text
    }

    /// Returns the estate file with the entries of an earlier version, or nil if its layout does not allow that.
    package static func restoring(_ entries: [EstateEntry], of earlier: String, in text: String) -> String? {
        guard removing(entries, from: earlier) != text else { return earlier }
        var text = text
        for entry in entries.reversed() where entry.value(in: text) == nil {
            guard let value = entry.value(in: earlier), let longer = inserting(entry: entry, as: value, into: text)
            else { return nil }
            text = withLayout(of: entry, from: earlier, in: longer) ?? longer
        }
        return text
    }

    private static func removing(entry: EstateEntry, from text: String) -> String? {
        guard let root = YAMLNode.read(text) else { return nil }
        guard let start = entry.find(in: root)?.start else { return text }
        var candidates: [String] = []
        if let range = lineRange(of: entry, in: text) { candidates.append(replacing(range, with: [], in: text)) }
        if let index = TextPositions.index(of: start, in: text), let rest = withoutFlowEntry(at: index, in: text) {
            candidates.append(rest)
        }
        let expected: String = root.without(entry.path, item: entry.item).sourceText(isEmptyNull: true)
        return candidates.first { YAMLNode.read($0)?.sourceText(isEmptyNull: true) == expected }
    }

    private static func inserting(entry: EstateEntry, as value: String, into text: String) -> String? {
        let marked: String?
        if entry.item == nil {
            marked = adding(.text(placeholder), at: entry.path, to: text)
        } else {
            // A list that has lost its last item has become null, and takes no new one.
            let isNull: Bool = YAMLNode.read(text)?.node(at: entry.path)?.isNull == true
            let prepared: String? = isNull ? removing(entry: EstateEntry(entry.path), from: text) : text
            marked = prepared.flatMap { adding(item: placeholder, toListAt: entry.path, in: $0) }
        }
        guard let result = marked?.replacingBytes(placeholder, with: value) else { return nil }
        return entry.value(in: result) == value ? result : nil
    }

    /// Replaces an entry with its lines from an earlier file, which have its comments.
    private static func withLayout(of entry: EstateEntry, from earlier: String, in text: String) -> String? {
        guard let source = lineRange(of: entry, in: earlier), let target = lineRange(of: entry, in: text) else {
            return nil
        }
        let old: [String] = Array(splitLines(earlier)[source])
        let (before, after) = (indentation(of: old[0]), indentation(of: splitLines(text)[target.lowerBound]))
        let moved: [String] = old.map { (line: String) -> String in
            let rest = String(line.dropFirst(min(before, indentation(of: line))))
            return rest.isEmpty ? "" : String(repeating: " ", count: after) + rest
        }
        let result: String = replacing(target, with: moved, in: text)
        return YAMLNode.read(result)?.sourceText() == YAMLNode.read(text)?.sourceText() ? result : nil
    }

    /// Returns the lines of an entry that starts a line. The comments above and below it are not among them.
    private static func lineRange(of entry: EstateEntry, in text: String) -> Range<Int>? {
        let all: [String] = splitLines(text)
        guard let root = YAMLNode.read(text), let start = entry.find(in: root)?.start, start.line <= all.count else {
            return nil
        }
        let first: Int = start.line - 1
        let marker: String = String(all[first].prefix(start.column - 1)).replacingBytes(" ", with: "")
        guard marker == (entry.item == nil ? "" : "-") else { return nil }
        let depth: Int = indentation(of: all[first])
        let continuations: String = entry.item == nil ? "}]-" : "}]"
        var end: Int = first + 1
        for (index, line) in all.enumerated().dropFirst(first + 1) {
            let own: Int = indentation(of: line)
            guard let character = line.dropFirst(own).first else { continue }
            if character == "#" {
                if own > depth, index == end { end += 1 }
                continue
            }
            guard own > depth || (own == depth && continuations.contains(character)) else { break }
            end = index + 1
        }
        return first..<end
    }

    /// Removes the text up to the comma or bracket that ends an entry in braces or brackets.
    private static func withoutFlowEntry(at start: String.Index, in text: String) -> String? {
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
            } else if depth == 0, character == "," {
                let rest: Substring = text[index...].dropFirst().drop { $0 == " " }
                return String(text[..<start]) + String(rest)
            } else if depth == 0, "}]".contains(character) {
                var head = String(text[..<start])
                while head.last == " " { head.removeLast() }
                if head.last == "," { head.removeLast() }
                return head + String(text[last...].dropFirst())
            } else if "{[}]".contains(character) {
                depth += "{[".contains(character) ? 1 : -1
            }
            if !character.isWhitespace { last = index }
        }
        return nil
    }

    private static func splitLines(_ text: String) -> [String] {
        text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }.map { String($0) }
    }

    private static func indentation(of line: String) -> Int { line.prefix { $0 == " " }.count }

    private static func replacing(_ range: Range<Int>, with new: [String], in text: String) -> String {
        var all: [String] = splitLines(text)
        all.replaceSubrange(range, with: new)
        return all.joined(separator: text.contains("\r\n") ? "\r\n" : "\n")
    }
}
