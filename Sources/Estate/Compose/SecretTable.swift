import Crypto
import Escaping

/// Keeps secret values out of a Compose document while it is converted. In the document, each secret is replaced by a
/// marker: its index in this table between two delimiter characters.
package final class SecretTable {
    private struct Entry {
        var name: String
        var value: Secret
    }

    private var secrets: [Entry] = []
    private var indices: [[String]: Int] = [:]
    /// Counts the inserted secret values towards the stack's size limit, and records an error if they exceed it.
    private let faults: FaultList

    init(faults: FaultList) { self.faults = faults }

    /// The opening delimiter of the placeholder that stands in for a secret value. It is a Unicode private use
    /// character, which ordinary text does not contain.
    static let open: Unicode.Scalar = "\u{F0000}"
    private static let close: Unicode.Scalar = "\u{F0001}"

    func mark(_ name: String, _ value: Secret) -> String {
        let index = indices[[name, value.reveal()]] ?? secrets.count
        indices[[name, value.reveal()]] = index
        if index == secrets.count { secrets.append(Entry(name: name, value: value)) }
        var mark = String.UnicodeScalarView()
        mark.append(Self.open)
        mark.append(contentsOf: String(index).unicodeScalars)
        mark.append(Self.close)
        return String(mark)
    }

    /// Replaces each placeholder for a secret with the secret's value, passed through `transform`. The result hides
    /// those values when it is printed.
    package func seal(_ text: String, transform: (String) -> String = { $0 }) -> SealedText {
        guard !secrets.isEmpty, text.containsBytes(String(Self.open)) else { return SealedText(text) }
        let pieces = text.splitBytes(at: String(Self.open), keepingEmpty: true)
        var parts: [SealedText.Part] = []
        var clear = pieces[0]
        for piece in pieces.dropFirst() {
            // If this delimiter does not start a valid secret placeholder, it came from the user's file. Keep it as
            // plain text, so that Docker gets exactly the text that was validated.
            guard let index = Int(piece.bytes(before: String(Self.close))), secrets.indices.contains(index),
                let rest = piece.bytes(after: String(Self.close))
            else {
                clear += String(Self.open) + piece
                continue
            }
            let secret = secrets[index]
            guard faults.spend(secret.value.reveal().utf8.count + 32, of: .attachedBytes, at: nil) else { break }
            if !clear.isEmpty { parts.append(.text(clear)) }
            parts.append(.secret(name: secret.name, Secret(transform(secret.value.reveal()))))
            clear = rest
        }
        if !clear.isEmpty || parts.isEmpty { parts.append(.text(clear)) }
        return SealedText(parts: parts)
    }

    func seal(file content: [UInt8]) -> SealedText {
        guard let text = String(validating: content, as: UTF8.self) else {
            return SealedText(parts: [.binary(content)])
        }
        return seal(text)
    }

    /// Applies `change` separately to each secret value in the string and to the plain text between them.
    func changing(_ text: String, _ change: (String) -> String) -> String {
        seal(text).parts.map { part in
            switch part {
            case .text(let text): change(text)
            case .secret(let name, let value): mark(name, Secret(change(value.reveal())))
            case .binary: ""
            }
        }.joined()
    }

    /// Returns the string with `[secret NAME]` in place of each secret, so that it is safe to print.
    func shown(_ text: String) -> String { seal(text).shown }

    /// Hashes the string with its secret values filled in, so that the digest changes when a secret does.
    func digest(of text: String, length: Int) -> String {
        String(Digits.hex(SHA256.hash(data: Array(seal(text).reveal().utf8))).prefix(length))
    }
}
