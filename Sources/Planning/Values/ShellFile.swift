import Escaping

/// A file of shell functions, which is a part of the program.
package struct ShellFile: Sendable {
    package let text: String

    package init(_ bytes: [UInt8]) { text = String(decoding: bytes, as: UTF8.self) }

    /// The file, and a call of one of its functions.
    ///
    /// - Parameter values: variables that it reads, by their names.
    package func script(
        _ function: String,
        _ arguments: [String] = [],
        values: KeyValuePairs<String, String> = [:]
    ) -> String {
        let given = values.map { "\($0.key)=\(Quote.shell($0.value))\n" }.joined()
        return "\(given)\(text)\n" + ([function] + arguments.map(Quote.shell)).joined(separator: " ")
    }

    /// The same as a command.
    ///
    /// - Parameter shell: with its options; without `-e` a command that fails does not end the script.
    package func call(
        _ function: String,
        _ arguments: [String] = [],
        values: KeyValuePairs<String, String> = [:],
        shell: [String] = ["sh", "-eu"],
        input: String? = nil,
        timeout: Double = 60
    ) -> Command {
        let script = script(function, arguments, values: values)
        return Command(shell[0], shell.dropFirst() + ["-c", script], input: input, timeout: timeout)
    }
}
