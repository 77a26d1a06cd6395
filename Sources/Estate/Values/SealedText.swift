import Escaping

/// Text with embedded secrets, which are redacted when it is printed and revealed when it is sent to a host.
package struct SealedText: Sendable, Equatable {
    package enum Part: Sendable, Equatable {
        case text(String)
        case secret(name: String, Secret)
        /// The content of a mounted file that is not UTF-8. Only ``SealedText/revealBytes()`` returns it unchanged.
        case binary([UInt8])
    }
    package private(set) var parts: [Part]

    package init(_ text: String) { parts = [.text(text)] }
    package init(parts: [Part]) { self.parts = parts }
    package init(secret name: String, _ value: Secret) { parts = [.secret(name: name, value)] }

    package var hasSecrets: Bool {
        parts.contains { if case .secret = $0 { true } else { false } }
    }

    /// The text with each secret replaced by `[secret NAME]`. It is safe to print.
    package var shown: String {
        parts.map { part in
            switch part {
            case .text(let text): text
            case .secret(let name, _): "[secret \(name)]"
            case .binary(let bytes): String(decoding: bytes, as: UTF8.self)
            }
        }.joined()
    }

    /// Redacts another string by truncating it at the first occurrence of any of this text's secrets.
    package func masking(_ other: String) -> String {
        let starts = parts.compactMap { part -> (before: String, part: Part)? in
            guard case .secret(_, let value) = part, other.containsBytes(value.reveal()) else { return nil }
            return (other.bytes(before: value.reveal()), part)
        }
        guard let first = starts.min(by: { $0.before.utf8.count < $1.before.utf8.count }) else { return other }
        return first.before + SealedText(parts: [first.part]).shown + "…"
    }

    /// Returns the text including its secret values. Use it only for delivery to a host.
    package func reveal() -> String {
        parts.map { part in
            switch part {
            case .text(let text): text
            case .secret(_, let secret): secret.reveal()
            case .binary(let bytes): String(decoding: bytes, as: UTF8.self)
            }
        }.joined()
    }

    /// Returns the exact content of a mounted file, including its secret values.
    package func revealBytes() -> [UInt8] {
        parts.flatMap { part -> [UInt8] in
            switch part {
            case .text(let text): Array(text.utf8)
            case .secret(_, let secret): StoredFile.decode(secret.reveal())
            case .binary(let bytes): bytes
            }
        }
    }
}

extension SealedText: CustomStringConvertible, ExpressibleByStringLiteral {
    package init(stringLiteral value: String) { self.init(value) }
    package var description: String { shown }
}
