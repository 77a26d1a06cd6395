import Escaping

/// Parses an env file as Compose does, including comments, quotes, escapes, `export` and variable expansion.
///
/// It differs from Compose in two ways. `NAME= # note` sets an empty value instead of `# note`, and CRLF inside quotes
/// becomes LF.
package struct EnvironmentFile {
    private var values: [String: String]
    private let variables: (String) -> String?
    private let faults: FaultList
    private var rest: Substring.UnicodeScalarView
    private var position = Position(line: 1, column: 1)

    /// Parses an env file and adds its variables to `values`. References to variables are looked up in `variables`
    /// first, then in `values`.
    package static func read(
        _ text: String,
        into values: inout [String: String],
        faults: FaultList,
        variables: @escaping (String) -> String?
    ) {
        faults.warn(about: faults.findInvisibleCharacters(in: text, isYAML: false))
        var file = EnvironmentFile(text, values, faults, variables)
        // Empty the caller's dictionary while the parser holds its contents, so that Swift does not copy them on write.
        values = [:]
        file.read()
        values = file.values
    }

    private init(
        _ text: String,
        _ values: [String: String],
        _ faults: FaultList,
        _ variables: @escaping (String) -> String?
    ) {
        self.values = values
        self.variables = variables
        self.faults = faults
        rest = text.replacingBytes("\r\n", with: "\n").unicodeScalars[...]
    }

    private mutating func read() {
        var lineOfValue = 0
        while let next = rest.first {
            if next == "#" {
                takeLine()
            } else if next.properties.isWhitespace {
                take(1)
            } else {
                guard faults.spend(2, of: .values, at: position) else { return }
                readValue(followsClosingQuote: position.line == lineOfValue)
                lineOfValue = position.line
            }
        }
    }

    private mutating func readValue(followsClosingQuote: Bool) {
        let start = position
        var name = Self.trim(take(rest.prefix { !["=", ":", "\n"].contains($0) }.count))
        if let word = name.firstIndex(where: \.properties.isWhitespace),
            name[..<word].elementsEqual("export".unicodeScalars)
        {
            name = Self.trim(name[word...])
        }
        let hasValue = rest.first != nil && rest.first != "\n"
        // Ignore a line that consists only of the word `export`, because it sets no variable.
        if !hasValue, name.elementsEqual("export".unicodeScalars) { return }
        guard Self.isName(name) else {
            if followsClosingQuote {
                let remedy = "escape quotes inside the value with `\\`"
                faults.add("unexpected text after the closing quote", remedy, at: start)
            } else {
                faults.add(
                    "this line does not have the form `NAME=value`",
                    "use `NAME=value`, or begin a comment with `#`",
                    at: start
                )
            }
            takeLine()
            return
        }
        guard hasValue else { return inherit(String(name), followsClosingQuote: followsClosingQuote, at: start) }
        take(1)
        values[String(name)] = value(of: String(name), at: start)
    }

    /// Handles a line without `=` by looking the name up in `variables`. Messages never quote the line, because it may
    /// be part of a secret.
    private mutating func inherit(_ name: String, followsClosingQuote: Bool, at start: Position) {
        if let value = variables(name) {
            if faults.spend(value.utf8.count, of: .bytes, at: start) { values[name] = value }
        } else if followsClosingQuote {
            faults.warn("the text after the closing quote is not part of the value", path: "", at: start)
        } else if values[name] == nil {
            faults.warn(
                "this line is ignored because it has a name but no value",
                path: "",
                at: start
            )
        }
    }

    private mutating func value(of name: String, at start: Position) -> String {
        let blanks = take(rest.prefix { $0 != "\n" && $0.value <= 0xa0 && $0.properties.isWhitespace }.count)
        if let quote = rest.first, quote == "\"" || quote == "'" {
            guard let inside = takeQuoted(by: quote) else {
                let remedy = "add the closing quote; a quote after a backslash is part of the value"
                faults.add("the quotes are not closed", remedy, at: start)
                rest = rest[rest.endIndex...]
                return ""
            }
            return quote == "'" ? String(inside) : expand(Self.unescape(inside), at: start)
        }
        let line = takeLine()
        if !blanks.isEmpty, line.first == "#", line.dropFirst().first?.properties.isWhitespace != false {
            faults.warn(
                "`\(name)` is set to an empty value, whereas Compose would use the comment as its value",
                path: "",
                at: start
            )
            return ""
        }
        return expand(String(Self.trimEnd(withoutComment(line, at: start))), at: start)
    }

    /// Removes a trailing comment, which starts with a space followed by `#`.
    private func withoutComment(_ line: Substring.UnicodeScalarView, at start: Position) -> Substring.UnicodeScalarView
    {
        guard Substring(line).containsBytes("#") else { return line }
        var previous: Unicode.Scalar?
        for index in line.indices {
            if line[index] == "#", previous == " " { return line[..<line.index(before: index)] }
            if line[index] == "#", previous == "\t" {
                let text =
                    "a `#` after a tab is part of the value, as in Compose: put a space before it to start a comment"
                faults.warn(text, path: "", at: start)
            }
            previous = line[index]
        }
        return line
    }

    private func expand(_ text: String, at start: Position) -> String {
        Interpolation(spend: { faults.spend($0, of: .bytes, at: start) }, lookup: { variables($0) ?? values[$0] }) {
            problem in
            if case .required(let name, let message) = problem {
                faults.add("`\(name)` is required: \(message)", "add `\(name)=…` above this line", at: start)
            } else if case .unset(let name) = problem {
                faults.warn("`\(name)` is not set, so it expands to an empty string", path: "", at: start)
            }
        }.expand(text)
    }
}

extension EnvironmentFile {
    /// Parses an env file with `format: raw`. Values are literal: quotes, trailing comments and variables are not
    /// interpreted.
    static func readRaw(
        _ text: String,
        into values: inout [String: String],
        faults: FaultList,
        variables: (String) -> String?
    ) {
        guard faults.spend(text.utf8.count { $0 == UInt8(ascii: "\n") }, of: .values, at: nil) else { return }
        faults.warn(about: faults.findInvisibleCharacters(in: text, isYAML: false))
        let lines = text.replacingBytes("\r\n", with: "\n").unicodeScalars.split(
            separator: "\n",
            omittingEmptySubsequences: false
        )
        for (number, line) in lines.enumerated() {
            let line = line.drop { $0.properties.isWhitespace }
            guard let first = line.first, first != "#" else { continue }
            let name = line.prefix { $0 != "=" }
            let position = Position(line: number + 1, column: 1)
            guard faults.spend(1, of: .values, at: position) else { return }
            guard isName(name) else {
                faults.add(
                    "this line does not have the form `NAME=value`",
                    "remove spaces and quotes before the `=`",
                    at: position
                )
                continue
            }
            let isAlone = name.endIndex == line.endIndex
            let value = isAlone ? variables(String(name)) : String(line[name.endIndex...].dropFirst())
            if let value, faults.spend(isAlone ? value.utf8.count : 0, of: .bytes, at: position) {
                values[String(name)] = value
            }
        }
    }

    private static func isName(_ name: Substring.UnicodeScalarView) -> Bool {
        !name.isEmpty && !name.contains { $0.properties.isWhitespace || $0.value < 32 || $0 == "\"" || $0 == "'" }
    }

    private static func trim(_ text: Substring.UnicodeScalarView) -> Substring.UnicodeScalarView {
        trimEnd(text.drop(while: \.properties.isWhitespace))
    }

    private static func trimEnd(_ text: Substring.UnicodeScalarView) -> Substring.UnicodeScalarView {
        var text = text
        while text.last?.properties.isWhitespace == true { text = text.dropLast() }
        return text
    }

    @discardableResult
    private mutating func take(_ count: Int) -> Substring.UnicodeScalarView {
        let taken = rest.prefix(count)
        for scalar in taken {
            position.column += 1
            if scalar == "\n" { position = Position(line: position.line + 1, column: 1) }
        }
        rest = rest[taken.endIndex...]
        return taken
    }

    @discardableResult
    private mutating func takeLine() -> Substring.UnicodeScalarView {
        let end = Substring(rest).utf8.firstIndex(of: UInt8(ascii: "\n")) ?? rest.endIndex
        defer { rest = rest[end...] }
        return rest[..<end]
    }

    /// Consumes a quoted value, which may span lines and contain backslash-escaped quotes. Returns nil if the closing
    /// quote is missing.
    private mutating func takeQuoted(by quote: Unicode.Scalar) -> String.UnicodeScalarView? {
        var inside = String.UnicodeScalarView()
        var isEscaped = false
        for (offset, scalar) in rest.dropFirst().enumerated() {
            if scalar == "\\", !isEscaped {
                isEscaped = true
                continue
            }
            if scalar == quote, !isEscaped {
                take(offset + 2)
                return inside
            }
            if scalar != quote, isEscaped { inside.append("\\") }
            inside.append(scalar)
            isEscaped = false
        }
        return nil
    }

    private static let escapes: [Unicode.Scalar: String] = [
        "a": "\u{7}", "b": "\u{8}", "f": "\u{c}", "n": "\n", "r": "\r", "t": "\t", "v": "\u{b}", "$": "$$", "\\": "\\",
    ]

    private static func unescape(_ text: String.UnicodeScalarView) -> String {
        var output = String.UnicodeScalarView()
        var rest = text[...]
        while let scalar = rest.popFirst() {
            guard scalar == "\\", let next = rest.first else {
                output.append(scalar)
                continue
            }
            if let meant = escapes[next] {
                output.append(contentsOf: meant.unicodeScalars)
                rest = rest.dropFirst()
            } else if next == "0" {
                let digits = rest.dropFirst().prefix(3).prefix { ("0"..."9").contains($0) }
                rest = rest[digits.endIndex...]
                let byte = digits.count == 3 ? UInt8(String(digits), radix: 8) : nil
                output.append(contentsOf: byte.map { [Unicode.Scalar($0)] } ?? ["\\"] + digits)
            } else {
                output.append(scalar)
            }
        }
        return String(output)
    }
}

extension EnvironmentFile {
    /// Returns the variables of an env file, ignoring syntax errors.
    package static func variables(in text: String) -> [String: String] {
        var values: [String: String] = [:]
        EnvironmentFile.read(text, into: &values, faults: FaultList(file: "")) { _ in nil }
        return values
    }

    /// Describes the invisible characters of an env file that `trivet check` will not see, such as an example.
    package static func invisibleCharacters(in text: String) -> [String] {
        let found = FaultList(file: "").findInvisibleCharacters(in: text, isYAML: false)
        return found.map { "\($0.name) on line \($0.position.line)" }
    }
}
