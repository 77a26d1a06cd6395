import TestSupport
/// Texts in which special characters stand next to code points that Swift joins with them.
enum AwkwardText {
    private static let special = Array("'\"`\\$/ \t\n\r;#%_{}[]()*?~!&|<>:,=-.@".unicodeScalars)
    /// A combining accent, a joiner, a variation selector and a spacing mark.
    private static let following: [Unicode.Scalar] = ["\u{301}", "\u{200d}", "\u{fe0f}", "\u{903}"]
    private static let prepending: [Unicode.Scalar] = ["\u{600}", "\u{6dd}"]
    /// Swift takes U+1FEF for a backtick and U+037E for a semicolon. YAML treats some of the others as line breaks, or forbids them.
    private static let others = Array(
        "abnu0é\u{1fef}\u{37e}\u{1}\u{1a}\u{1b}\u{7f}\u{85}\u{a0}\u{2028}\u{feff}\u{fffe}\u{ffff}\u{1f600}"
            .unicodeScalars
    )

    /// Every special character beside every joining code point, and then 1,000 random texts. A seed always gives the same texts.
    static func samples(seed: UInt64) -> [String] {
        let pairs = special.flatMap { character in
            following.map { "a\(character)\($0)b" } + prepending.map { "a\($0)\(character)b" }
        }
        let alphabet = special + following + prepending + others
        var generator = SeededGenerator(seed: seed)
        let random = (0..<1000).map { _ in
            let length = Int.random(in: 1...12, using: &generator)
            return String(
                String.UnicodeScalarView((0..<length).compactMap { _ in alphabet.randomElement(using: &generator) })
            )
        }
        return ["", "a\r\nb"] + pairs + random
    }
}
