import ArgumentParser
import Estate
import Glibc
import Hosts
import Planning
import Trust
import Workspace

/// `trivet secret`
struct SecretCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Values that must not be seen: set, list, remove.",
        discussion: """
            They stand in secrets.yaml.age beside the estate file, encrypted with age for your key. The file may lie in
            version control. In the estate file a value is written `!secret NAME`.

            EXAMPLES
              trivet secret set forum-db                 asks for it, or reads standard input
              trivet secret set gitlab --from token.txt
              trivet secret list
              trivet secret remove forum-db              refused while the estate uses it
            """,
        subcommands: [Set.self, List.self, Remove.self]
    )

    struct Set: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Write one secret.")
        @OptionGroup var estate: EstateOption
        @Argument(help: "Letters, digits, dashes, underscores and dots.") var name: String
        @Option(help: ArgumentHelp("Read the value from this file.", valueName: "file"), completion: .file()) var from:
            String?

        func run() async throws {
            guard Names.isSecret(name) else {
                throw Failure(
                    .invalid,
                    "`\(name)` cannot name a secret",
                    next: "use letters, digits, dashes, underscores and dots, at most 64"
                )
            }
            let workspace = try estate.workspace()
            try await workspace.store.set(name, try value())
            Terminal.say("\(name) is set")
        }

        private func value() throws -> Secret {
            var text: String
            if let from {
                let file = FileSource { HostFile.read($0).map(FileText.text) }
                guard let content = try? file.text(from) else {
                    let next = "name a text file; one that is no text stands under `secrets:` in the Compose file"
                    throw Failure(.invalid, "\(from) cannot be read as text", next: next)
                }
                text = content
            } else if Terminal.isInteractive {
                guard let typed = unsafe getpass("\(name): ") else { throw Failure(.declined, "nothing was changed") }
                text = unsafe String(cString: typed)
            } else {
                text = ""
                while let line = readLine(strippingNewline: false) { text += line }
            }
            let value = Self.value(in: text)
            guard !value.isEmpty else {
                throw Failure(.invalid, "an empty value was given", next: "echo VALUE | trivet secret set \(name)")
            }
            return Secret(value)
        }

        /// Without the end of its last line, and the mark that Windows puts before a text.
        static func value(in text: String) -> String {
            var scalars = text.unicodeScalars[...]
            if scalars.first == "\u{feff}" { scalars = scalars.dropFirst() }
            if scalars.last == "\n" { scalars = scalars.dropLast() }
            if scalars.endIndex != text.endIndex, scalars.last == "\r" { scalars = scalars.dropLast() }
            return String(scalars)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Names of all secrets, and whether the estate uses them."
        )
        @OptionGroup var estate: EstateOption
        @Option(help: "How to print it: text or json.") var format = OutputFormat.text

        struct Row: Listable, Decodable {
            var name: String
            var set: Bool
            var used: Bool
            static let columns = ["NAME", "SET", "USED"]
            var cells: [String] { [name, set ? "yes" : "no", used ? "yes" : "no"] }
        }

        func run() async throws {
            let workspace = try estate.workspace()
            let present = try await workspace.store.load().keys.filter { !$0.hasPrefix(SecretStore.ownPrefix) }
            let used = try workspace.check(secrets: nil).secretUses.map(\.name)
            let rows = Swift.Set(present).union(used).sorted().map {
                Row(name: $0, set: present.contains($0), used: used.contains($0))
            }
            try Listing.print(rows, as: format)
        }
    }

    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove one secret that the estate does not use.",
            discussion: "Its value is gone then: only your version control has it still, in an older secrets.yaml.age."
        )
        @OptionGroup var estate: EstateOption
        @Argument(help: "Its name.") var name: String
        @Flag(help: "Remove it even while the estate uses it.") var force = false

        func run() async throws {
            let workspace = try estate.workspace()
            let known = try await workspace.store.load().keys.filter { !$0.hasPrefix(SecretStore.ownPrefix) }.sorted()
            guard known.contains(name) else {
                throw Failure.unknown("there is no secret", [name], among: known, listing: "trivet secret list")
            }
            if !force, let refusal = Self.refusal(to: name, try workspace.check(secrets: nil)) { throw refusal }
            _ = try await workspace.store.remove(name)
            Terminal.say("\(name) is removed")
        }

        /// Why it must stay; nil when nothing needs it.
        static func refusal(to name: String, _ checked: CheckResult) -> Failure? {
            let uses = checked.secretUses.filter { $0.name == name }.map { "\($0.path) (\($0.file):\($0.line))" }
            let next = "--force removes it all the same"
            guard uses.isEmpty else {
                return Failure(
                    .refused,
                    "the estate uses the secret \(name): \(uses.joined(separator: ", "))",
                    next: "take it out there first; \(next)"
                )
            }
            // What cannot be read may use it.
            guard checked.estate == nil else { return nil }
            return Failure(
                .invalid,
                "the estate file has faults: whether it uses the secret \(name) cannot be seen",
                words: checked.faults.map { "\($0)" }.joined(separator: "\n"),
                next: "fix them, `trivet check` shows them all; \(next)"
            )
        }
    }
}
