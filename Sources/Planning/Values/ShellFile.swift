import Escaping

/// A file of shell functions that is embedded in the Trivet binary.
package struct ShellFile: Sendable {
    package let text: String

    package init(_ bytes: [UInt8]) { text = String(decoding: bytes, as: UTF8.self) }

    /// Builds a script that consists of the file and a call to one of its functions.
    ///
    /// - Parameter values: the shell variables to set first.
    package func script(
        _ function: String,
        _ arguments: [String] = [],
        values: KeyValuePairs<String, String> = [:]
    ) -> String {
        let given = values.map { "\($0.key)=\(Quote.shell($0.value))\n" }.joined()
        return "\(given)\(text)\n" + ([function] + arguments.map(Quote.shell)).joined(separator: " ")
    }

    /// Builds a command that runs one of the file's functions.
    ///
    /// - Parameter shell: the shell and its options. Without `-e`, a failing command does not end the script.
    package func call(
        _ function: String,
        _ arguments: [String] = [],
        values: KeyValuePairs<String, String> = [:],
        shell: [String] = ["sh", "-eu"],
        input: String? = nil,
        timeout: Double = 60
    ) -> Command {
        let script = script(function, arguments, values: values)
        var command = Command(shell[0], shell.dropFirst() + ["-c", script], input: input, timeout: timeout)
        command.function = function
        return command
    }
}
