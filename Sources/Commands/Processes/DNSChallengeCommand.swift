import Agent
import ArgumentParser
import FoundationEssentials

/// `trivet dns-challenge`, the hook of lego's `exec` provider.
struct DNSChallengeCommand: AsyncParsableCommand {
    enum Action: String, CaseIterable, ExpressibleByArgument { case present, cleanup }

    static let configuration = CommandConfiguration(
        commandName: "dns-challenge",
        abstract: "Create or remove the DNS record of an ACME challenge.",
        discussion: "lego runs this command on a host. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Argument(help: "The change to make.") var action: Action
    @Argument(help: "The name of the TXT record.") var name: String
    @Argument(help: "The value of the TXT record.") var value: String

    func run() async throws {
        let problem = await DNSChallengeHook.run(
            name: name,
            value: value,
            isPresent: action == .present,
            environment: ProcessInfo.processInfo.environment
        )
        guard let problem else { return }
        print(problem)
        throw SilentExit(status: ExitCode.failed.rawValue)
    }
}
