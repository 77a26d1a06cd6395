import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Systems

/// `trivet apply`
struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Show the plan, ask, and make the hosts match the estate.",
        discussion: """
            Hosts are changed side by side; engines are restarted on one host after the other. A host that fails does not
            stop the others. It may be interrupted at any moment: running it again finishes the work. Without a terminal
            it wants --yes.

            EXAMPLES
              trivet apply
              trivet apply --yes
              trivet apply --only stacks
              trivet apply --host merlin
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var options: SelectionOptions
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Flag(help: "Let names lead here that lead elsewhere at Cloudflare today.") var takeOver = false
    @Option(help: ArgumentHelp("Timeout until the stack is healthy.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        let workspace = try estate.workspace()
        let selection = try options.selection()
        var intent = try await workspace.intent(selection)
        var isAgreed = yes
        if let (account, servers) = try await ServerAccount.missing(
            in: workspace,
            options.chosen(from: intent.estate),
            selection
        ) {
            guard servers.plan.obstacles.isEmpty else { throw Failures(all: servers.plan.obstacles) }
            Terminal.say(ServerAccount.words(servers))
            // Where all is new there is nothing that a second plan could put at risk.
            let isAllNew =
                !takeOver && servers.plan.steps.count { $0.change.action == .create } == intent.estate.hosts.count
            try Terminal.agree(
                isAllNew ? "Order them, and apply the estate to them?" : "Order this?",
                otherwise: "nothing was ordered",
                isSaid: yes
            )
            try await account.provide(servers.orders)
            isAgreed = yes || isAllNew
        }
        if intent.estate.cloud != nil { intent = try await workspace.intent(selection) }
        intent.takesOver = takeOver
        let final = intent
        let hosts = try options.chosen(from: intent.estate)
        try await Sessions.with(hosts, connector: workspace.connector) { [isAgreed] sessions in
            try await ApplyRun(intent: final, sessions: sessions, yes: isAgreed, timeout: timeout).perform(
                what: "trivet apply"
            )
        }
        workspace.tellOfClosedDoors()
        if selection.hasEstate, selection.has(StacksSystem.name) { workspace.forgetWhatRan() }
    }
}
