import ArgumentParser
import Estate
import Planning

/// Reorders command-line arguments for ArgumentParser, and suggests corrections for misspelt commands.
enum CommandLineArguments {
    /// Rewrites `trivet --estate FILE db status` to `trivet db status --estate FILE`, because ArgumentParser accepts an
    /// option only after its command.
    static func ordered(_ words: [String]) -> [String] {
        let parsed = read(words)
        return parsed.path.isEmpty
            ? Array(parsed.rest) : parsed.path.map { $0._commandName } + parsed.estate + parsed.rest
    }

    /// The commands that do what these words do in other tools.
    private static let habits: [String: [String]] = [
        "ssh": ["host shell"], "shell": ["host shell", "exec", "db shell"], "upgrade": ["update", "host upgrade"],
        "up": ["apply", "deploy"], "diff": ["plan"], "validate": ["check"], "install": ["add", "host install"],
        "stop": ["service pause"], "start": ["service resume"], "cron": ["jobs"], "node": ["host"],
        "down": ["service pause"], "config": ["check"], "pull": ["update apply"],
    ]

    /// Returns an error with suggestions if the arguments name an unknown command.
    ///
    /// - Parameter stacks: lists the estate's stacks, whose names operators also type as commands.
    static func misspelt(in words: [String], stacks: () -> [String] = { [] }) -> Failure? {
        let parsed = read(words.first == "help" ? Array(words.dropFirst()) : words)
        let command = parsed.path.last ?? TrivetCommand.self
        guard let word = parsed.rest.first, !word.hasPrefix("-"), !command.configuration.subcommands.isEmpty else {
            return nil
        }
        let place = (["trivet"] + parsed.path.map { $0._commandName }).joined(separator: " ")
        let problem = "there is no command `\(place) \(word)`"
        if parsed.path.isEmpty, stacks().contains(word) {
            let examples = ["ps", "logs", "deploy"].map { "`trivet \($0) \(word)`" }.joined(separator: ", ")
            return Failure(.invalid, problem, next: "the name of a stack follows the command, as in \(examples)")
        }
        let habit: [String]? = parsed.path.isEmpty ? habits[word]?.map { "trivet \($0)" } : nil
        let guess = (habit ?? suggestions(for: word, below: command, place)).map { "`\($0)`" }.joined(separator: " or ")
        return Failure(
            .invalid,
            problem,
            next: guess.isEmpty ? "`\(place) --help` lists them all" : "did you mean \(guess)?"
        )
    }

    /// An exact match under a parent command, such as `service restart` for `restart`, beats a similar spelling.
    private static func suggestions(for word: String, below command: Command, _ place: String) -> [String] {
        let whole = paths(to: word, below: command, place)
        let near = Spelling.nearest(to: word, among: listed(below: command).map { $0._commandName })
        return whole.isEmpty ? near.map { ["\(place) \($0)"] } ?? [] : whole
    }

    private static func listed(below command: Command) -> [Command] {
        command.configuration.subcommands.filter { $0.configuration.shouldDisplay }
    }

    private typealias Command = any ParsableCommand.Type

    private struct ParsedWords {
        var path: [Command]
        var estate: [String]
        var rest: ArraySlice<String>
    }

    /// Splits the arguments into the subcommand path, the `--estate` option and the rest.
    private static func read(_ words: [String]) -> ParsedWords {
        var path: [Command] = []
        var estate: [String] = []
        var rest = words[...]
        while let word = rest.first {
            let below = (path.last ?? TrivetCommand.self).configuration.subcommands
            if let next = below.first(where: { $0._commandName == word || $0.configuration.aliases.contains(word) }) {
                path.append(next)
                rest = rest.dropFirst()
            } else if word == "--estate" || word.hasPrefix("--estate=") {
                let length = word == "--estate" ? 2 : 1
                estate += rest.prefix(length)
                rest = rest.dropFirst(length)
            } else {
                break
            }
        }
        return ParsedWords(path: path, estate: estate, rest: rest)
    }

    private static func paths(to word: String, below command: Command, _ place: String) -> [String] {
        listed(below: command).flatMap { next in
            let path = "\(place) \(next._commandName)"
            let isMatch = next._commandName == word || next.configuration.aliases.contains(word)
            return isMatch ? [path] : paths(to: word, below: next, path)
        }
    }
}
