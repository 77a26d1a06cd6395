package import FoundationEssentials

extension JSONEncoder {
    /// Encodes one of Trivet's own values as JSON text.
    ///
    /// Encoding can fail only for an infinite or NaN number, which these values do not contain. The text would be empty.
    package func text(_ value: some Encodable) -> String {
        String(decoding: (try? encode(value)) ?? Data(), as: UTF8.self)
    }
}
