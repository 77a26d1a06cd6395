/// Wraps `--help` output to the terminal's width. Examples stay on one line so that they can be pasted.
enum HelpText {
    /// A column count large enough that ArgumentParser wraps no lines.
    static let unbroken = 10_000
    /// The maximum line width, because longer lines are hard to read.
    private static let widest = 100
    /// The column in which ArgumentParser starts an option's description.
    private static let column = 26

    /// - Parameter text: unwrapped help from ArgumentParser. Other text, such as a completion script, is returned
    ///   unchanged.
    static func fitted(_ text: String, to width: Int) -> String {
        guard text.hasPrefix("OVERVIEW: ") else { return text }
        let width = max(column * 2, min(width, widest))
        var isProse = true
        let blocks = text.split(separator: "\n", omittingEmptySubsequences: false).split(separator: "").map { lines in
            let lines = lines.map(String.init)
            guard lines.first?.hasPrefix("USAGE: ") != true else {
                isProse = false
                return filled(lines.joined(separator: " "), to: width, hanging: 7)
            }
            return isProse ? discussion(lines, to: width) : table(lines, to: width)
        }
        return blocks.joined(separator: "\n\n")
    }

    /// Wraps a block's prose, and appends its indented examples.
    private static func discussion(_ lines: [String], to width: Int) -> String {
        let parts = lines.split { $0.hasPrefix(" ") }.map { filled($0.joined(separator: " "), to: width, hanging: 0) }
        let examples = examples(lines.filter { $0.hasPrefix(" ") }, to: width)
        return (parts + examples).joined(separator: "\n")
    }

    /// Turns the examples' descriptions into shell comments. They go next to the commands if all fit, and above them
    /// otherwise.
    private static func examples(_ lines: [String], to width: Int) -> [String] {
        let pairs = lines.map { line -> (command: String, comment: String?) in
            guard let gap = line.drop(while: { $0 == " " }).firstRange(of: "  ") else { return (line, nil) }
            return (String(line[..<gap.lowerBound]), "# " + line[gap.upperBound...].drop { $0 == " " })
        }
        let column = pairs.filter { $0.comment != nil }.map { $0.command.count }.max() ?? 0
        let isBeside = pairs.allSatisfy { column + 3 + ($0.comment?.count ?? 0) <= width }
        return pairs.flatMap { command, comment in
            guard let comment else { return [command] }
            let gap = String(repeating: " ", count: column + 3 - command.count)
            return isBeside ? [command + gap + comment] : ["  " + comment, command]
        }
    }

    /// Wraps a list of options or subcommands, and keeps their descriptions aligned.
    private static func table(_ lines: [String], to width: Int) -> String {
        lines.map { $0.count > width ? filled($0, to: width, hanging: column) : $0 }.joined(separator: "\n")
    }

    /// Wraps text between words, but never inside backticks or square brackets. A table row keeps its indentation.
    private static func filled(_ text: String, to width: Int, hanging: Int) -> String {
        let head = text.count > column && hanging == column ? String(text.prefix(column)) : ""
        var lines = [head]
        for word in words(text.dropFirst(head.count)) {
            let last = lines[lines.count - 1]
            let isFirst = last.isEmpty || last.last == " "
            if isFirst || last.count + 1 + word.count <= width {
                lines[lines.count - 1] = last + (isFirst ? "" : " ") + word
            } else {
                lines.append(String(repeating: " ", count: hanging) + word)
            }
        }
        return lines.joined(separator: "\n")
    }

    private static func words(_ text: Substring) -> [String] {
        text.split(separator: " ").reduce(into: []) { words, word in
            if let last = words.last, isOpen(last) {
                words[words.count - 1] = "\(last) \(word)"
            } else {
                words.append(String(word))
            }
        }
    }

    private static func isOpen(_ text: String) -> Bool {
        text.count { $0 == "[" } > text.count { $0 == "]" }
            || !text.utf8.count { $0 == UInt8(ascii: "`") }.isMultiple(of: 2)
    }
}
