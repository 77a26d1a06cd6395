import Escaping
package import FoundationEssentials

/// How agents and the command line write these values.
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

    /// What an agent answered, one of format 1 too.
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

    /// Keys and values of format 1, and what stands for them now. Quotes within a text are escaped, so that no text is taken for a key.
    private static let firstFormat: KeyValuePairs = [
        #""isFounding":"#: #""isBootstrapping":"#,
        #""mending":"#: #""recovering":"#,
        #""word":"#: #""answer":"#,
        #""state":"shutOut""#: #""state":"blocklisted""#,
        #""caddyAnswers":true"#: #""caddyAnswers":true,"health":{}"#,
        #""caddyAnswers":false"#:
            #""caddyAnswers":false,"health":{"edge":{"notes":[],"problems":["Caddy does not answer"]}}"#,
        #""verdict":"#: #""isPartial":false,"verdict":"#,
    ]
}
