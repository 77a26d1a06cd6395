import Escaping

/// A command line that runs `docker exec` or `docker compose exec`.
struct DockerExec {
    private static let optionsWithValue = ["-u", "--user", "-e", "--env", "--env-file", "-w", "--workdir", "--index"]
    private static let terminalOptions = ["-i", "-t", "-it", "-ti", "-T", "--interactive", "--tty", "--no-TTY"]

    /// The name of the container, or of the service if `usesCompose` is set.
    var target = ""
    var usesCompose = false
    var user: String?
    /// The rest of the line after the target, as it is written.
    var script = ""
    /// Whether the line has options or earlier commands that `user` and `script` do not cover.
    var isIncomplete = false

    init?(_ command: String) {
        let start = ShellLine(command.bytes(before: " exec "))
        guard let arguments = command.bytes(after: " exec "),
            let docker = start.commands.last?.words.map({ Paths.name(of: $0) }),
            docker.contains("docker") || docker.contains("docker-compose")
        else { return nil }
        usesCompose = docker.contains("compose") || docker.contains("docker-compose")
        isIncomplete = start.programs.dropLast().contains { $0 != "cd" } || docker.contains("flock")
        var rest = arguments[...]
        var word = Self.takeWord(from: &rest)
        while word.hasBytePrefix("-") {
            let value = Self.optionsWithValue.contains(word) ? Self.takeWord(from: &rest) : word.bytes(after: "=") ?? ""
            let isLiteral = value.utf8.allSatisfy { $0.isAlphanumeric || "_.-:".utf8.contains($0) }
            if ["-u", "--user"].contains(word.bytes(before: "=")), isLiteral {
                user = value
            } else if !Self.terminalOptions.contains(word) {
                isIncomplete = true
            }
            word = Self.takeWord(from: &rest)
        }
        target = word
        script = String(rest.drop(while: \.isWhitespace))
        if script.isEmpty { return nil }
    }

    private static func takeWord(from text: inout Substring) -> String {
        let word = text.drop(while: \.isWhitespace).prefix { !$0.isWhitespace }
        text = text[word.endIndex...]
        return String(word)
    }
}
