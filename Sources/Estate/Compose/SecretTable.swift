import Crypto
import Escaping

/// Stands in for secret values while a Compose file is worked on: the text holds marks, the values stay here.
package final class SecretTable {
    private struct Entry {
        var name: String
        var value: Secret
    }

    private var secrets: [Entry] = []
    private var indices: [[String]: Int] = [:]
    /// Charged for each value that takes the place of a mark.
    private let faults: FaultList

    init(faults: FaultList) { self.faults = faults }

    /// Letters of a private use plane.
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

    /// The text with its secrets, each value passed through `transform` first.
    package func seal(_ text: String, transform: (String) -> String = { $0 }) -> SealedText {
        guard !secrets.isEmpty, text.containsBytes(String(Self.open)) else { return SealedText(text) }
        let pieces = text.splitBytes(at: String(Self.open), keepingEmpty: true)
        var parts: [SealedText.Part] = []
        var clear = pieces[0]
        for piece in pieces.dropFirst() {
            // A file can have these letters too. If they vanished, Docker would get another text than the one that was checked.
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

    /// The text with `change` made to what stands between its secrets, and to each of them.
    func changing(_ text: String, _ change: (String) -> String) -> String {
        seal(text).parts.map { part in
            switch part {
            case .text(let text): change(text)
            case .secret(let name, let value): mark(name, Secret(change(value.reveal())))
            }
        }.joined()
    }

    /// Safe to print.
    func shown(_ text: String) -> String { seal(text).shown }

    /// Of the text with its secrets, so that a changed secret changes it.
    func digest(of text: String, length: Int) -> String {
        let bytes = SHA256.hash(data: Array(seal(text).reveal().utf8))
        let digits = bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        return String(digits.prefix(length))
    }
}
