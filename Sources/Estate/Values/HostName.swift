import Escaping

/// Converts host names to the form that DNS, certificates and the `Host` header use.
package enum HostName {
    /// Returns a host name or a wildcard such as `*.weather.example` in lower-case ASCII, or nil if it is invalid.
    /// International labels get their `xn--` form.
    package static func ascii(_ text: String) -> String? {
        guard text.hasBytePrefix("*.") else { return exact(text) }
        guard let domain = exact(text.trimmingBytePrefix("*.")), domain.containsBytes(".") || domain == "localhost"
        else { return nil }
        return "*." + domain
    }

    /// Converts a name like ``ascii(_:)``, but rejects wildcards.
    package static func exact(_ text: String) -> String? {
        let labels = text.lowercased().splitBytes(at: ".", keepingEmpty: true)
        let name = labels.map(encoded).joined(separator: ".")
        return Names.isHostName(name) ? name : nil
    }

    /// Encodes a valid international label, and returns any other label unchanged.
    private static func encoded(_ label: String) -> String {
        let scalars = Array(label.unicodeScalars)
        let foreign = scalars.filter { !$0.isASCII }
        let hasOuterDash = label.hasBytePrefix("-") || label.hasByteSuffix("-")
        guard !foreign.isEmpty, scalars.count <= 63, !hasOuterDash, foreign.allSatisfy(isStable) else { return label }
        return "xn--" + Punycode.encode(scalars.map { Int($0.value) })
    }

    /// The accents and Hangul letters that browsers merge with the preceding character.
    private static let composing: [ClosedRange<UInt32>] = [
        0x300...0x36f, 0x653...0x655, 0x1100...0x11ff, 0x3099...0x309a,
    ]

    /// Whether a character is a letter, mark or digit that browsers encode as it is. They replace others first, such as
    /// full-width letters, so a route with those would never match.
    private static func isStable(_ scalar: Unicode.Scalar) -> Bool {
        if scalar == "ß" || scalar == "ς" { return true }
        if composing.contains(where: { $0.contains(scalar.value) }) { return false }
        switch scalar.properties.generalCategory {
        case .lowercaseLetter, .otherLetter, .modifierLetter, .nonspacingMark, .spacingMark, .decimalNumber:
            return !scalar.properties.changesWhenNFKCCaseFolded
        default: return false
        }
    }
}
