import Escaping

/// A TXT record, as the DNS-01 challenge needs it.
package struct TextRecord: Sendable {
    /// The full name, without a final dot.
    package let name: String
    /// The value in quotes, which is how both DNS providers expect it.
    let content: String

    package init(name: String, value: String) {
        self.name = name.lowercased().splitBytes(at: ".").joined(separator: ".")
        content = Quote.json(value)
    }

    /// Returns the most specific of the zones that contains the record.
    func zone(among zones: [String]) -> String? {
        zones.filter { name == $0 || name.hasByteSuffix("." + $0) }.max { $0.utf8.count < $1.utf8.count }
    }
}
