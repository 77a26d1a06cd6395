import ArgumentParser
import Hosts
import Operations
import Planning
import Trust
import Workspace

/// `trivet authority`
struct AuthorityCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "authority",
        abstract: "The estate's certificate authority.",
        subcommands: [Show.self, Renew.self]
    )

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print its certificate, for browsers that are to trust the estate's private names.",
            discussion: """
                Whoever trusts it trusts every certificate that the estate's operators sign: give it to their own people only.

                EXAMPLES
                  trivet authority show > weather-watch.crt
                  trivet authority show | sudo tee /usr/local/share/ca-certificates/watch.crt
                  sudo update-ca-certificates
                """
        )

        @OptionGroup var estate: EstateOption

        func run() async throws {
            let path = Authority.path(in: try estate.workspace().directory)
            guard let text = HostFile.text(path) else {
                throw Failure(.invalid, "the estate has no certificate authority yet", next: "trivet init")
            }
            print(text, terminator: "")
        }
    }

    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Replace the authority and all certificates while everything runs.",
            discussion: """
                When a host was stolen, a key leaked, or the authority ends. In three steps, each with a plan of its own: all
                hosts trust the next authority too; all services get certificates of it; nobody trusts the old one any more.
                Every host must be reachable. Interrupted anywhere, running it again goes on. Afterwards authority.pem and
                secrets.yaml.age belong into version control.

                EXAMPLES
                  trivet authority renew
                """
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

        func run() async throws {
            try await AuthorityRenewer(estate.context(assumeYes: yes)).run()
        }
    }
}
