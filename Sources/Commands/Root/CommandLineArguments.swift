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

    /// Returns an error with suggestions if the arguments name an unknown command.
    static func misspelt(in words: [String]) -> Failure? {
        let parsed = read(words.first == "help" ? Array(words.dropFirst()) : words)
        let command = parsed.path.last ?? TrivetCommand.self
        let known = command.configuration.subcommands.map { $0._commandName }
        guard let word = parsed.rest.first, !word.hasPrefix("-"), !known.isEmpty else { return nil }
        let place = (["trivet"] + parsed.path.map { $0._commandName }).joined(separator: " ")
        // An exact match under a parent command, such as `service restart` for `restart`, beats a similar spelling.
        let whole = paths(to: word, below: command, place)
        let near = Spelling.nearest(to: word, among: known).map { ["\(place) \($0)"] }
        let meant = whole.isEmpty ? near ?? [] : whole
        let guess = meant.map { "`\($0)`" }.joined(separator: " or ")
        return Failure(
            .invalid,
            "there is no command `\(place) \(word)`",
            next: meant.isEmpty ? "`\(place) --help` lists them all" : "did you mean \(guess)?"
        )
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
        command.configuration.subcommands.flatMap { next in
            let path = "\(place) \(next._commandName)"
            let isMatch = next._commandName == word || next.configuration.aliases.contains(word)
            return isMatch ? [path] : paths(to: word, below: next, path)
        }
    }
}
