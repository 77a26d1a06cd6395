import ArgumentParser
import Hosts
import Operations
import Planning
import Trust
import Workspace

struct AuthorityCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "authority",
        abstract: "Show or renew the estate's certificate authority.",
        subcommands: [Show.self, Renew.self]
    )

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Print the root certificate, so that browsers can trust the estate's private names.",
            discussion: """
                A device that trusts this certificate trusts every certificate that the estate's operators sign. Give it
                only to people in your own organisation.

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
            commandName: "renew",
            abstract: "Replace the certificate authority and all certificates while the estate keeps running.",
            discussion: """
                Run this command if a host was stolen, a key has leaked, or the authority is about to expire. Every host
                must be reachable.

                The renewal has three steps, each with its own plan. First all hosts also trust the new authority. Then
                all services get new certificates. Finally the hosts stop trusting the old authority.

                If you interrupt the command, run it again to continue. Afterwards, commit authority.pem and
                secrets.yaml.age to version control.

                EXAMPLES
                  trivet authority renew
                """
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            try await AuthorityRenewer(estate.context(assumeYes: yes)).run()
        }
    }
}
