import Escaping
package import FoundationEssentials

/// The JSON encoding that agents and the command line use for status values.
package enum StatusCoding {
    package static func encoder() -> JSONEncoder {
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return encoder
    }

    package static func decoder() -> JSONDecoder {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        return decoder
    }

    /// Decodes an agent's response. If that fails, it translates the keys of older agents (format 1) and tries again.
    package static func read<Value: Decodable>(_ type: Value.Type, from data: Data) throws -> Value {
        do {
            return try decoder().decode(type, from: data)
        } catch {
            let text = String(decoding: data, as: UTF8.self)
            let translated = firstFormat.reduce(text) { $0.replacingBytes($1.key, with: $1.value) }
            guard translated != text else { throw error }
            return try decoder().decode(type, from: Data(translated.utf8))
        }
    }

    /// Maps the JSON keys and values of older agents (format 1) to the current ones. The patterns cannot match inside a
    /// string, where quotes are escaped.
    private static let firstFormat: KeyValuePairs = [
        #""isFounding":"#: #""isBootstrapping":"#,
        #""mending":"#: #""recovering":"#,
        #""word":"#: #""answer":"#,
        #""state":"shutOut""#: #""state":"blocklisted""#,
        #""caddyAnswers":true"#: #""health":{}"#,
        #""caddyAnswers":false"#: #""health":{"edge":{"notes":[],"problems":["Caddy does not respond"]}}"#,
        #""verdict":"#: #""isPartial":false,"verdict":"#,
    ]
}
