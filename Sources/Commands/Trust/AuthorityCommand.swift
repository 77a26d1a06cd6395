import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Systems
import Trust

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
            let workspace = try estate.workspace()
            // What was changed beside the estate is on all hosts before the next step changes more.
            try await apply(workspace, "first, the hosts are brought to what the estate says now")
            var step: AuthorityRenewal.Step
            repeat {
                let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
                step = authority.renewal.step
                let name = try workspace.estate().name
                try await authority.perform(step, estate: name, directory: workspace.directory, store: workspace.store)
                if let title = Self.title(step) { try await apply(workspace, title) }
            } while step != .finish
            Terminal.say("The authority is replaced. Keep authority.pem and secrets.yaml.age in your version control.")
        }

        private static func title(_ step: AuthorityRenewal.Step) -> String? {
            switch step {
            case .trustNext: "1 of 3: hosts trust the next authority too"
            case .signByNext: "2 of 3: services get certificates of the next authority"
            case .distrustOld: "3 of 3: hosts trust the old authority no more"
            case .finish: nil
            }
        }

        /// All but the stacks, which have no certificates of it.
        private func apply(_ workspace: Workspace, _ title: String) async throws {
            Terminal.say(title)
            let intent = try await workspace.intent(Selection(skip: [StacksSystem.name, TunnelSystem.name]))
            try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
                try await ApplyRun(intent: intent, sessions: sessions, yes: yes, timeout: 300).perform(
                    what: "trivet authority renew"
                )
            }
        }
    }
}
