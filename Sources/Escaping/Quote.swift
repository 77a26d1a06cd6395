/// Turns any text into one complete token of another language, including its quotes.
package enum Quote {
    /// One word for a POSIX shell.
    package static func shell(_ word: String) -> String {
        let isPlain = word.utf8.allSatisfy { byte in byte.isAlphanumeric || "-_./:=,@%+".utf8.contains(byte) }
        return isPlain && !word.isEmpty ? word : shellAlways(word)
    }

    /// One word for a POSIX shell, in quotes even where it needs none.
    package static func shellAlways(_ word: String) -> String { "'" + word.replacingBytes("'", with: #"'\''"#) + "'" }

    /// Expands a variable without splitting it, whichever quotes the script before it has left open.
    package static func shellVariable(_ name: String, after script: some Sequence<UInt8>) -> String {
        let single = UInt8(ascii: "'")
        let double = UInt8(ascii: "\"")
        var open: UInt8?
        var isEscaped = false
        for byte in script {
            if !isEscaped, byte == open || open == nil && [single, double].contains(byte) {
                open = open == nil ? byte : nil
            }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\") && open != single
        }
        return switch open {
        case single: #"'"${\#(name)}"'"#
        case double: "${\(name)}"
        default: #""${\#(name)}""#
        }
    }

    /// The name of a database, table or column in MariaDB.
    package static func sqlName(_ name: String) -> String { "`" + name.replacingBytes("`", with: "``") + "`" }

    /// A string literal for MariaDB. Its client would drop a bare carriage return before a line feed, and refuse a bare NUL.
    package static func sqlString(_ text: String) -> String {
        "'" + text.escaping(["\\": #"\\"#, "'": "''", "\0": #"\0"#, "\r": #"\r"#]) + "'"
    }

    /// A value in an option file of MariaDB.
    package static func mariaDBOption(_ value: String) -> String {
        "\"" + value.escaping(["\\": #"\\"#, "\"": #"\""#, "\n": #"\n"#, "\r": #"\r"#]) + "\""
    }

    /// A double-quoted YAML scalar.
    package static func yaml(_ text: String) -> String { "\"" + Escape.yaml(text) + "\"" }

    /// A YAML scalar in single quotes where that needs no escapes, and in double quotes otherwise.
    package static func yamlPreferringSingle(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { byte in (32...126).contains(byte) && byte != UInt8(ascii: "'") }
        return isPlain ? "'" + text + "'" : yaml(text)
    }

    /// A JSON string. ``Escape/yaml(_:)`` uses only the escapes that JSON has too.
    package static func json(_ text: String) -> String { yaml(text) }

    /// The value of a label, in Prometheus' text format and in PromQL.
    package static func prometheusLabel(_ value: String) -> String {
        "\"" + value.escaping(["\\": #"\\"#, "\"": #"\""#, "\n": #"\n"#]) + "\""
    }

    /// A value in a Compose env file.
    package static func environmentValue(_ value: String) -> String {
        guard value.containsByte(of: "'\\\r") else { return "'" + value + "'" }
        return "\"" + value.escaping(["\\": #"\\"#, "\"": #"\""#, "$": #"\$"#, "\n": #"\n"#, "\r": #"\r"#]) + "\""
    }

    /// An argument in OpenSSH's configuration.
    package static func sshOption(_ value: String) -> String {
        "\"" + value.escaping(["\\": #"\\"#, "\"": #"\""#]) + "\""
    }
}
