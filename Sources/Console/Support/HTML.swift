import Escaping

/// An HTML fragment that escapes every interpolated string. Interpolated `HTML` values are inserted unchanged.
package struct HTML: ExpressibleByStringInterpolation, Sendable, Equatable {
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        package init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(literalCapacity * 2) }
        package mutating func appendLiteral(_ literal: String) { text += literal }
        package mutating func appendInterpolation(_ value: String) { text += Escape.html(value) }
        package mutating func appendInterpolation(_ value: Int) { text += String(value) }
        package mutating func appendInterpolation(_ part: HTML) { text += part.text }
        package mutating func appendInterpolation(_ part: HTML?) { text += part?.text ?? "" }
        package mutating func appendInterpolation(_ parts: [HTML]) { for part in parts { text += part.text } }
    }

    package let text: String

    package init(stringLiteral value: String) { text = value }
    package init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

    static func option(_ value: String, label: String, chosen: String) -> HTML {
        let selected: HTML = value == chosen ? " selected" : ""
        return "<option value=\"\(value)\"\(selected)>\(label)</option>"
    }
}
