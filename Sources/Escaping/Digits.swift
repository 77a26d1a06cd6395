/// Converts numbers and bytes to and from digits. `String(format:)` would need all of Foundation.
package enum Digits {
    /// Writes a number that is not negative with leading zeros, and with lower-case letters.
    package static func padded(_ number: some BinaryInteger, to width: Int, radix: Int = 10) -> String {
        let text = String(number, radix: radix)
        return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
    }

    package static func hex(_ bytes: some Sequence<UInt8>) -> String {
        bytes.map { padded($0, to: 2, radix: 16) }.joined()
    }

    /// Returns nil unless the text consists of pairs of hexadecimal digits.
    package static func bytes(fromHex text: some Sequence<UInt8>) -> [UInt8]? {
        let digits: [Int] = text.map { Character(Unicode.Scalar($0)).hexDigitValue ?? -1 }
        guard digits.count.isMultiple(of: 2), !digits.contains(-1) else { return nil }
        return stride(from: 0, to: digits.count, by: 2).map { (index: Int) -> UInt8 in
            let value: Int = digits[index] * 16 + digits[index + 1]
            return UInt8(value)
        }
    }
}
