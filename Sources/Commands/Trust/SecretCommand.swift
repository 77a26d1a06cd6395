import ArgumentParser
import Estate
import Glibc
import Hosts
import Planning
import Trust
import Workspace

struct SecretCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Set, list and remove secrets.",
        discussion: """
            Secrets are stored in secrets.yaml.age next to the estate file. The file is encrypted with age for your key,
            so you can commit it to version control. Refer to a secret in the estate file as `!secret NAME`.

            EXAMPLES
              trivet secret set forum-db                 prompt for the value, or read standard input
              trivet secret set gitlab --from token.txt
              trivet secret list
              trivet secret remove forum-db              remove an unused secret
            """,
        subcommands: [Set.self, List.self, Remove.self]
    )

    struct Set: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Set a secret from a prompt, a file or standard input.",
            discussion: "The value must be UTF-8 text of at most \(InputLimit.secret.amount)."
        )
        @OptionGroup var estate: EstateOption
        @Argument(help: "The secret's name: up to 64 letters, digits, dashes, underscores and dots.") var name: String
        @Option(help: ArgumentHelp("Read the value from this file.", valueName: "file"), completion: .file()) var from:
            String?

        func run() async throws {
            guard Names.isSecret(name) else {
                throw Failure(
                    .invalid,
                    "`\(name)` is not a valid secret name",
                    next: "use letters, digits, dashes, underscores and dots, at most 64"
                )
            }
            let workspace = try estate.workspace()
            try await workspace.store.set(name, try value())
            Terminal.say("\(name) is set")
        }

        private func value() throws -> Secret {
            let bytes: [UInt8]
            if let from {
                guard let content = try InputLimit.secret.read(file: from) else {
                    throw Failure(.invalid, "\(from) cannot be read", next: "check its path and its permissions")
                }
                bytes = content
            } else if Terminal.isInteractive {
                guard let typed = unsafe getpass("\(name): ") else { throw Failure(.declined, "nothing was changed") }
                let text = unsafe String(cString: typed)
                bytes = Array(text.utf8)
            } else {
                bytes = try InputLimit.secret.readInput()
            }
            let value = try Self.value(in: bytes, from: from ?? "the input")
            guard !value.isEmpty else {
                throw Failure(.invalid, "an empty value was given", next: "echo VALUE | trivet secret set \(name)")
            }
            return Secret(value)
        }

        /// Decodes the input, and strips one trailing line break.
        static func value(in bytes: [UInt8], from source: String) throws -> String {
            guard let text = try? TextFile.decode(bytes, named: source) else {
                let next = "save it as UTF-8, or list a binary file under `secrets:` in the Compose file"
                throw Failure(.invalid, "\(source) is not UTF-8 text", next: next)
            }
            var scalars = text.unicodeScalars[...]
            if scalars.last == "\n" { scalars = scalars.dropLast() }
            if scalars.endIndex != text.endIndex, scalars.last == "\r" { scalars = scalars.dropLast() }
            return String(scalars)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the names of all secrets, and whether the estate uses them.",
            aliases: ["ls"]
        )
        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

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
            commandName: "remove",
            abstract: "Remove one secret that the estate does not use.",
            discussion: "Afterwards you can recover the value only from an older secrets.yaml.age in version control.",
            aliases: ["rm"]
        )
        @OptionGroup var estate: EstateOption
        @Argument(help: "The secret's name.") var name: String
        @Flag(help: "Remove the secret even if the estate uses it.") var force = false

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

        /// Returns the reason why the secret cannot be removed, or nil if it is unused.
        static func refusal(to name: String, _ checked: CheckResult) -> Failure? {
            let uses = checked.secretUses.filter { $0.name == name }.map { "\($0.path) (\($0.file):\($0.line))" }
            let next = "add --force to remove the secret anyway"
            guard uses.isEmpty else {
                return Failure(
                    .refused,
                    "the estate uses the secret \(name): \(uses.joined(separator: ", "))",
                    next: "remove those references first, or \(next)"
                )
            }
            // An estate file that cannot be parsed might still use the secret.
            guard checked.estate == nil else { return nil }
            return Failure(
                .invalid,
                "cannot determine whether the secret \(name) is in use, because the estate file has errors",
                words: checked.faults.map { "\($0)" }.joined(separator: "\n"),
                next: "fix the errors that `trivet check` shows, or \(next)"
            )
        }
    }
}
