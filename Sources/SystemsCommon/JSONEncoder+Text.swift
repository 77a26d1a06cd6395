package import FoundationEssentials

extension JSONEncoder {
    /// Encodes one of Trivet's own values as JSON text.
    ///
    /// Encoding can fail only for an infinite or NaN number, which these values do not contain. The text would be empty.
    package func text(_ value: some Encodable) -> String {
        String(decoding: (try? encode(value)) ?? Data(), as: UTF8.self)
    }

    /// Encodes the content of a settings file. Its keys are sorted, so that equal values never appear as a change.
    package static func fileText(_ value: some Encodable) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return encoder.text(value) + "\n"
    }
}
