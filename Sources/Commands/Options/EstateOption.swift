import ArgumentParser
import Operations
import Workspace

/// `--estate`, on every command that is about one.
struct EstateOption: ParsableArguments {
    @Option(
        name: .customLong("estate"),
        help: ArgumentHelp(
            "The estate file; else TRIVET_ESTATE, else trivet.yaml here or in a directory above.",
            valueName: "file"
        ),
        completion: .file(extensions: ["yaml", "yml"])
    )
    var file: String?

    func workspace() throws -> Workspace { try Workspace(named: file, say: Terminal.say) }

    /// - Parameter assumeYes: whether the operator has answered all questions in advance, with `--yes`.
    func context(assumeYes: Bool = false) throws -> OperationContext {
        OperationContext(workspace: try workspace(), dialogue: TerminalDialogue(assumeYes: assumeYes))
    }
}
