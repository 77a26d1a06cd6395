import EngineTypes
import FoundationEssentials

/// The released keys of one kind of JSON document. `Tests/Released/README.md` describes the notation.
struct ReleasedDocument {
    struct Step: Hashable {
        let text: Substring

        var isList: Bool { text == "[]" }
        var isOptional: Bool { text.hasSuffix("?") }
        var isAlternative: Bool { text.hasPrefix("<") }
        var key: String { String(text.filter { !"<>?".contains($0) }) }
    }

    /// One key with one of its values.
    struct Entry {
        var path: ArraySlice<Step>
        let sample: JSONValue
        /// Whether the value itself is released, and not only its type.
        let isEnumerated: Bool
        let label: String

        func isKept(in document: JSONValue) -> Bool {
            let found = path.reduce(document) { $1.isList ? $0.items.first ?? .null : $0[$1.key] }
            switch (found, sample) {
            case (.string, .string): return !isEnumerated || found == sample
            case (.integer, .integer), (.number, .integer), (.bool, .bool), (.array, .array), (.object, .object):
                return true
            default: return false
            }
        }
    }

    private static let samples: [Substring: JSONValue] = [
        "string": "text", "number": 1, "boolean": true, "time": "2026-01-01T00:00:00Z", "pair": [0, 1], "object": [:],
    ]

    let entries: [Entry]

    init(_ lines: [String]) {
        entries = lines.flatMap { line -> [Entry] in
            let key = line.prefix { $0 != " " }
            let path = String(key).replacing("[]", with: ".[]").split(separator: ".").map(Step.init)
            return line.dropFirst(key.count + 1).split(separator: " | ").map { value in
                let isEnumerated = value.hasPrefix("\"")
                let sample: JSONValue? =
                    isEnumerated ? .string(String(value.dropFirst().dropLast())) : Self.samples[value]
                return Entry(
                    path: path[...],
                    sample: sample ?? .null,
                    isEnumerated: isEnumerated,
                    label: "\(key) \(value)"
                )
            }
        }
    }

    /// The entries that do not survive when the program reads a released document and writes it again.
    func losses(through roundTrip: (JSONValue) throws -> Data) -> [String] {
        entries.compactMap { entry in
            do {
                let written = try roundTrip(Self.smallestDocument(of: entries, with: entry))
                return entry.isKept(in: try JSONDecoder().decode(JSONValue.self, from: written)) ? nil : entry.label
            } catch {
                return "\(entry.label): \(error)"
            }
        }
    }

    /// A document with the wanted entry and the required keys. It lacks all other optional keys.
    private static func smallestDocument(of entries: [Entry], with wanted: Entry?) -> JSONValue {
        guard let leading = wanted ?? entries.first else { return .null }
        guard let next = leading.path.first else { return leading.sample }
        func below(_ entry: Entry) -> Entry {
            var entry = entry
            entry.path.removeFirst()
            return entry
        }
        var members: [String: JSONValue] = [:]
        for case (let step?, let group) in Dictionary(grouping: entries, by: \.path.first) {
            let inner = step == next ? wanted.map(below) : nil
            let isNeeded = step.isAlternative ? step == next : !step.isOptional
            guard isNeeded || inner != nil else { continue }
            members[step.key] = smallestDocument(of: group.map(below), with: inner)
        }
        return next.isList ? .array(Array(members.values)) : .object(members)
    }
}
