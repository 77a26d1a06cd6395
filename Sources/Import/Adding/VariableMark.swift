import Escaping

/// Stands for a variable inside a text until the text has been escaped for the file that it goes into.
enum VariableMark {
    private static let start = "\u{F0002}"
    private static let end = "\u{F0003}"

    static func text(for variable: String) -> String { start + variable + end }

    static func occurs(in text: String) -> Bool { text.containsBytes(start) }

    /// Returns the variable if the text consists of its mark alone.
    static func variable(in marked: String) -> String? {
        let name = marked.trimmingBytePrefix(start).bytes(before: end)
        return text(for: name) == marked ? name : nil
    }

    /// Turns the marks into `${NAME}`, for a Compose file.
    static func references(in text: String) -> String {
        text.replacingBytes(start, with: "${").replacingBytes(end, with: "}")
    }

    /// Turns the marks into `${trivet:NAME}`, for any other file.
    static func placeholders(in text: String) -> String {
        text.replacingBytes(start, with: "${trivet:").replacingBytes(end, with: "}")
    }
}
