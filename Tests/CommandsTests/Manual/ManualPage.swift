import FoundationEssentials
import Hosts
import TestSupport
import Testing

/// A Markdown page of the manual, divided into its prose and its fenced code blocks.
struct ManualPage: Sendable, CustomTestStringConvertible {
    struct CodeBlock: Sendable {
        /// The text after the opening fence, such as `yaml title="trivet.yaml"`.
        var header: String
        var line: Int
        var text = ""

        var language: String { String(header.prefix { $0 != " " }) }
        var title: String? { header.split(separator: "\"").dropFirst().first.map(String.init) }
    }

    /// The path relative to the repository.
    let path: String
    private(set) var prose = ""
    private(set) var blocks: [CodeBlock] = []

    var testDescription: String { path }

    /// The README and every page that is written by hand.
    static let all: [ManualPage] = {
        let files = (try? FileManager.default.subpathsOfDirectory(atPath: "\(Project.root)/docs")) ?? []
        let pages = files.filter { $0.hasSuffix(".md") }.map { "docs/\($0)" }.filter { $0 != CommandReference.path }
        let others = [
            "README.md", "CONTRIBUTING.md", "examples/reference/README.md", "examples/reference/discourse.md",
        ]
        return (others + pages.sorted()).map { ManualPage(path: $0) }
    }()

    init(path: String) {
        self.path = path
        let text = HostFile.text("\(Project.root)/\(path)") ?? ""
        // The indentation of the open block's fence, or nil outside a block.
        var indentation: Int?
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let content = line.drop { $0 == " " }
            switch (content.hasPrefix("```"), indentation) {
            case (true, nil):
                indentation = line.count - content.count
                blocks.append(CodeBlock(header: String(content.dropFirst(3)), line: index + 1))
            case (true, .some): indentation = nil
            case (false, nil): prose += "\(line) "
            case (false, .some(let width)): blocks[blocks.count - 1].text += "\(line.dropFirst(width))\n"
            }
        }
    }

    /// The text between each pair of backticks in the prose.
    var codeSpans: [String] {
        let parts = prose.split(separator: "`", omittingEmptySubsequences: false)
        return parts.indices.filter { !$0.isMultiple(of: 2) }.map { String(parts[$0]) }
    }

    /// The lines that a reader types: all of an `sh` block, and those after a prompt in a `console` block.
    var shellLines: [String] {
        blocks.flatMap { block -> [String] in
            let lines = block.text.replacing("\\\n", with: " ").split(separator: "\n").map(String.init)
            switch block.language {
            case "sh": return lines
            case "console": return lines.filter { $0.hasPrefix("$ ") }
            default: return []
            }
        }
    }

    /// The arguments of each call of `trivet` in a shell line.
    static func trivetCalls(in line: String) -> [[String]] {
        var words = [""]
        var quote: Character?
        for character in line {
            switch character {
            case _ where character == quote: quote = nil
            case "'" where quote == nil, "\"" where quote == nil: quote = character
            case " " where quote == nil: words.append("")
            case ";" where quote == nil: words += [";", ""]
            default: words[words.count - 1].append(character)
            }
        }
        let operators: Set = ["$", "|", "||", "&&", ";", ">", ">>", "2>", "<", "<<", "<<<"]
        let typed: [String] = words.filter { !$0.isEmpty }.prefix { $0 != "#" }
        return typed.split { operators.contains($0) }.compactMap { command -> [String]? in
            let call = command.drop { $0 == "sudo" || $0.contains("=") }
            return call.first == "trivet" ? Array(call.dropFirst()) : nil
        }
    }
}
