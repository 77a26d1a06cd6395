import ArgumentParser
import Operations
import Planning
import Systems
import Workspace

struct PlanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Show what `trivet apply` would change on each host, and why.",
        discussion: """
            Trivet inspects all hosts in parallel over SSH. It copies its own program next to the installed version, and
            changes nothing else.

            The plan begins with your changes to the estate file since its last apply, and with what will restart or be
            lost. Each step then appears once, under the hosts that have it.

            The marks mean: `+` create, `~` change, `↻` restart or reload, `-` remove, and `!` something will be lost or
            interrupted.

            A new image of your own under the same tag counts as a change, unless an update has refused it. The digest
            in the plan is the one that gets deployed. Third-party images keep their digests until their line changes.

            EXAMPLES
              trivet plan
              trivet plan --full                 include the generated files
              trivet plan --only edge,stacks
              trivet plan --exit-code            exit with code 3 if there are changes
              trivet plan --format json | jq '.steps[].change.summary'
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var options: SelectionOptions
    @Flag(help: "Exit with code 3 if there are changes.") var exitCode = false
    @Flag(help: "Show every step, and the content of the generated files.") var full = false
    @Flag(help: "Show the plan of `trivet apply --take-over`.") var takeOver = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let change = try EstateChange(
            estate.context(),
            selection: options.selection(),
            hostNames: options.hosts,
            takesOver: takeOver
        )
        let preview = try await Terminal.whileBusy { try await change.preview() }
        let plan = preview.plan
        switch format {
        case .text where preview.servers?.requests.isEmpty == true: break
        case .text: print(preview.servers.map(change.dialogue.text(ofOrder:)) ?? PlanText.render(plan, full: full))
        case .json: try Listing.json(plan)
        }
        change.workspace.report(preview.ingressWarnings)
        let problems = plan.unseen + plan.obstacles
        guard problems.isEmpty else { throw Failures(all: problems) }
        if exitCode, !plan.isEmpty { throw SilentExit(status: ExitCode.pending.rawValue) }
    }
}
