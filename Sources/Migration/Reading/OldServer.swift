import EngineTypes
import Estate
import FoundationEssentials

/// The inventory of a server that is being migrated. It contains passwords, so it is never saved to disk.
package struct OldServer: Sendable {
    /// The records that the inventory script printed, keyed by kind and then by name.
    var found: [String: [String: String]] = [:]
    /// The exact content of the records that are not UTF-8. In `found`, such lines are read as Latin-1.
    var binary: [String: [String: [UInt8]]] = [:]

    func bytes(_ kind: String, _ name: String) -> [UInt8]? {
        if let exact = binary[kind]?[name] { return exact }
        guard let text = found[kind]?[name] else { return nil }
        return Array(text.utf8)
    }

    /// Returns a record, or nil if it is missing or not UTF-8.
    func text(_ kind: String, _ name: String) -> String? { binary[kind]?[name] == nil ? found[kind]?[name] : nil }

    func lines(_ kind: String, _ name: String) -> [String] {
        (found[kind]?[name] ?? "").split(whereSeparator: \.isNewline).map(String.init)
    }

    func docker(_ kind: String) -> [JSONValue] {
        (try? JSONDecoder().decode([JSONValue].self, from: Data((found["docker"]?[kind] ?? "").utf8))) ?? []
    }

    var files: [String: String] { found["file"] ?? [:] }

    struct DirectorySize {
        var bytes: Int
        var files: Int
    }

    /// Returns a directory's size and file count, or nil if the path is not a known directory.
    func size(of path: String) -> DirectorySize? {
        let numbers =
            lines("directory", path).first?.split(separator: " ").compactMap { Int($0) }.filter((0..<1 << 40).contains)
            ?? []
        return numbers.count == 2 ? DirectorySize(bytes: numbers[0] << 10, files: numbers[1]) : nil
    }

    package var databases: OldDatabases { OldDatabases(lines("sql", "all")) }
}

extension OldServer {
    /// Parses the output of the inventory script. Returns nil if the script did not finish.
    package init?(_ output: String) {
        for line in output.split(separator: "\n") {
            let parts = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 3, let data = Data(base64Encoded: parts[2]) else { continue }
            let text = Self.readable(data)
            found[parts[0], default: [:]][parts[1]] = text
            if !text.utf8.elementsEqual(data) { binary[parts[0], default: [:]][parts[1]] = Array(data) }
        }
        guard found["end"] != nil else { return nil }
    }

    /// Decodes each line as UTF-8 or else as Latin-1, because old files often mix the two.
    private static func readable(_ data: Data) -> String {
        let lines = Array(data).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.map { (line: ArraySlice<UInt8>) -> String in
            String(validating: line, as: UTF8.self) ?? String(decoding: line.map { UInt32($0) }, as: UTF32.self)
        }.joined(separator: "\n")
    }
}
