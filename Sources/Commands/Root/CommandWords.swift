import ArgumentParser
import Estate
import Planning

/// The words of a command line, before ArgumentParser reads them.
enum CommandWords {
    /// `trivet --estate FILE db status` as `trivet db status --estate FILE`: ArgumentParser takes an option behind its command alone.
    static func ordered(_ words: [String]) -> [String] {
        let parsed = read(words)
        return parsed.path.isEmpty
            ? Array(parsed.rest) : parsed.path.map { $0._commandName } + parsed.estate + parsed.rest
    }

    /// Why ArgumentParser did not understand the words, where one that stands in a command's place is none.
    static func misspelt(in words: [String]) -> Failure? {
        let parsed = read(words.first == "help" ? Array(words.dropFirst()) : words)
        let command = parsed.path.last ?? TrivetCommand.self
        let known = command.configuration.subcommands.map { $0._commandName }
        guard let word = parsed.rest.first, !word.hasPrefix("-"), !known.isEmpty else { return nil }
        let place = (["trivet"] + parsed.path.map { $0._commandName }).joined(separator: " ")
        // `trivet restart`: the command is right, and the one above it is left out. It is no slip of the fingers for another.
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

    /// Follows the names of commands as far as they go.
    private static func read(_ words: [String]) -> ParsedWords {
        var path: [Command] = []
        var estate: [String] = []
        var rest = words[...]
        while let word = rest.first {
            let below = (path.last ?? TrivetCommand.self).configuration.subcommands
            if let next = below.first(where: { $0._commandName == word }) {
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
            return next._commandName == word ? [path] : paths(to: word, below: next, path)
        }
    }
}
