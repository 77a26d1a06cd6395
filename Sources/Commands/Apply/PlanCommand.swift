import ArgumentParser
import Operations
import Planning
import Systems
import Workspace

/// `trivet plan`
struct PlanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Show what apply would change, on which host, and why; change nothing.",
        discussion: """
            The hosts are read over SSH, all at once. Nothing is changed there: trivet itself is copied beside the
            version that they run.

            EXAMPLES
              trivet plan
              trivet plan --full                 new files with their content
              trivet plan --only edge,stacks
              trivet plan --exit-code            3 when there is something to do
              trivet plan --format json | jq '.steps[].change.summary'
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var options: SelectionOptions
    @Flag(help: "End with code 3 when there is something to do.") var exitCode = false
    @Flag(help: "Show the content of new files too.") var full = false
    @Flag(help: "As `trivet apply --take-over` would do it.") var takeOver = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let change = try EstateChange(
            estate.context(),
            selection: options.selection(),
            hostNames: options.hosts,
            takesOver: takeOver
        )
        let preview = try await change.preview()
        let plan = preview.plan
        switch format {
        case .text where preview.servers?.orders.isEmpty == true: break
        case .text: print(preview.servers.map(change.dialogue.text(ofOrder:)) ?? PlanText.render(plan, full: full))
        case .json: try Listing.json(plan)
        }
        change.workspace.tellOfClosedDoors()
        let problems = plan.unseen + plan.obstacles
        guard problems.isEmpty else { throw Failures(all: problems) }
        if exitCode, !plan.isEmpty { throw EndedWith(status: ExitCode.pending.rawValue) }
    }
}
