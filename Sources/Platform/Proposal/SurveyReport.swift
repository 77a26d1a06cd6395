import Escaping
import Planning

/// The output of `survey.sh`. Each line is a topic and its fields as `NAME=VALUE`, separated by tabs.
struct SurveyReport: Sendable {
    enum Topic: String { case system, machine, connection, address, tunnel, route, key, estate, device }

    typealias Fields = [String: String]

    private var lines: [Topic: [Fields]] = [:]

    init(_ output: String) {
        for line in output.splitBytes(at: "\n") {
            // The server is not trusted yet, and its words reach the operator's terminal.
            let parts: [String] = line.splitBytes(at: "\t").map(\.visible)
            guard let topic = parts.first.flatMap(Topic.init(rawValue:)) else { continue }
            var fields = Fields()
            for part in parts.dropFirst() { fields[part.bytes(before: "=")] = part.bytes(after: "=") }
            lines[topic, default: []].append(fields)
        }
    }

    func all(_ topic: Topic) -> [Fields] { lines[topic] ?? [] }

    /// Returns a field of every line of a topic.
    func all(_ field: String, of topic: Topic) -> [String] { all(topic).compactMap { $0[field] } }

    func first(_ field: String, of topic: Topic) -> String? { all(field, of: topic).first }
}
