extension StringProtocol {
    /// The text with control characters made printable, such as `^[` for escape, so that untrusted output cannot
    /// control the terminal. Tabs are kept.
    package var visible: String {
        guard unicodeScalars.contains(where: \.isControl) else { return String(self) }
        return unicodeScalars.reduce(into: "") { shown, scalar in
            guard scalar.isControl else { return shown.unicodeScalars.append(scalar) }
            shown +=
                scalar.value < 32
                ? "^\(UnicodeScalar(UInt8(scalar.value + 64)))" : scalar.value == 127 ? "^?" : "\u{FFFD}"
        }
    }

    /// The text with control characters made printable, except for line breaks and tabs.
    package var visibleLines: String {
        split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(\.visible).joined(separator: "\n")
    }
}

extension Unicode.Scalar {
    fileprivate var isControl: Bool { value < 32 && self != "\t" || (127..<160).contains(value) }
}
