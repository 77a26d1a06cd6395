/// A terminal's screen as captured by tmux, with its cursor position and coloured lines.
struct Screen: Sendable, Equatable {
    struct Position: Equatable {
        var column: Int
        var row: Int
    }

    var name: String
    var hasEnded: Bool
    var cursor: Position
    var lines: [Substring]

    static func == (one: Screen, other: Screen) -> Bool {
        one.lines == other.lines && one.cursor == other.cursor && one.hasEnded == other.hasEnded
    }

    /// The screen's lines as HTML. Text styles carry over from one line to the next.
    var html: [HTML] {
        var style = Style()
        return lines.enumerated().map { row, line in
            Self.html(line, &style, cursor: row == cursor.row && !hasEnded ? cursor.column : nil)
        }
    }

    private static func html(_ line: Substring, _ style: inout Style, cursor: Int?) -> HTML {
        var parts: [HTML] = []
        var run = ""
        var column = 0
        func end(_ style: Style) {
            if !run.isEmpty {
                parts.append(style.classes.isEmpty ? "\(run)" : "<span class=\"\(style.classes)\">\(run)</span>")
            }
            run = ""
        }
        var rest = line.unicodeScalars[...]
        while let letter = rest.popFirst() {
            switch letter {
            case "\u{1b}":
                end(style)
                // Apart from styles, tmux only emits hyperlink sequences, which are skipped.
                guard rest.popFirst() == "[" else {
                    rest = rest.drop { $0 != "\\" && $0 != "\u{07}" }.dropFirst()
                    continue
                }
                let numbers = rest.prefix { !$0.properties.isAlphabetic }
                rest = rest[numbers.endIndex...].dropFirst()
                style.apply(numbers.split(separator: ";").flatMap(Self.codes))
            case "\u{0e}": style.draws = true
            case "\u{0f}": style.draws = false
            case _ where letter.value < 32: continue
            default:
                let shown = style.draws ? drawing[letter] ?? letter : letter
                if column == cursor {
                    end(style)
                    parts.append("<mark>\(String(shown))</mark>")
                } else {
                    run.unicodeScalars.append(shown)
                }
                column += 1
            }
        }
        end(style)
        if let cursor, cursor >= column {
            parts.append("\(String(repeating: " ", count: cursor - column))<mark> </mark>")
        }
        return "\(parts)\n"
    }

    /// Parses one ANSI style parameter with colons. `4:3` is a wavy underline, `4:0` is none, and `58:5:1` is its
    /// colour.
    private static func codes(_ text: Substring.UnicodeScalarView) -> [Int] {
        let codes = text.split(separator: ":").map { Int(String($0)) ?? 0 }
        return codes.first == 4 && codes.count > 1 ? [codes[1] == 0 ? 24 : 4] : codes
    }

    /// Maps the VT100 line-drawing characters, which some programs still use, to Unicode.
    private static let drawing: [Unicode.Scalar: Unicode.Scalar] = [
        "j": "┘", "k": "┐", "l": "┌", "m": "└", "n": "┼", "q": "─", "t": "├", "u": "┤", "v": "┴", "w": "┬", "x": "│",
        "a": "▒",
        "~": "·",
    ]
}

extension Screen {
    init?(_ text: String) {
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let facts = lines.first?.split(separator: " ", maxSplits: 3) ?? []
        guard facts.count == 4, let column = Int(facts[0]), let row = Int(facts[1]) else { return nil }
        lines.removeFirst()
        if lines.last?.isEmpty == true { lines.removeLast() }
        self.init(
            name: String(facts[3]),
            hasEnded: facts[2] == "1",
            cursor: Position(column: column, row: row),
            lines: lines
        )
    }
}

/// The current ANSI text style, which is rendered as CSS classes.
private struct Style {
    var draws = false
    private var foreground: Int?
    private var background: Int?
    private var isBold = false
    private var isUnderlined = false
    private var isInverted = false

    var classes: String {
        let colours = [
            (isInverted ? background ?? 16 : foreground).map { "i\($0)" },
            (isInverted ? foreground ?? 16 : background).map { "p\($0)" },
        ]
        return (colours + [isBold ? "bold" : nil, isUnderlined ? "line" : nil]).compactMap(\.self).joined(
            separator: " "
        )
    }

    mutating func apply(_ codes: [Int]) {
        var rest = codes.isEmpty ? [0] : codes[...]
        while let code = rest.popFirst() {
            switch code {
            case 0:
                self = {
                    var fresh = Style(); fresh.draws = draws; return fresh
                }()
            case 1: isBold = true
            case 4: isUnderlined = true
            case 7: isInverted = true
            case 22: isBold = false
            case 24: isUnderlined = false
            case 27: isInverted = false
            case 30...37: foreground = code - 30
            case 38: foreground = Self.colour(&rest)
            case 39: foreground = nil
            case 40...47: background = code - 40
            case 48: background = Self.colour(&rest)
            case 49: background = nil
            case 58: _ = Self.colour(&rest)
            case 90...97: foreground = code - 82
            case 100...107: background = code - 92
            default: continue
            }
        }
    }

    /// Parses a 256-colour or RGB value, and returns the nearest of the 16 basic colours.
    private static func colour(_ rest: inout ArraySlice<Int>) -> Int? {
        func nearest(_ parts: [Int]) -> Int {
            let strong = parts.enumerated().reduce(0) { $0 + ($1.element > 110 ? 1 << $1.offset : 0) }
            return strong + ((parts.max() ?? 0) > 200 ? 8 : 0)
        }
        switch rest.popFirst() {
        case 5:
            guard let number = rest.popFirst() else { return nil }
            if number < 16 { return number }
            guard number < 232 else { return number < 238 ? 0 : number < 246 ? 8 : number < 252 ? 7 : 15 }
            return nearest([(number - 16) / 36, (number - 16) / 6 % 6, (number - 16) % 6].map { $0 * 51 })
        case 2:
            let parts = Array(rest.prefix(3))
            rest = rest.dropFirst(3)
            return nearest(parts)
        default: return nil
        }
    }
}
