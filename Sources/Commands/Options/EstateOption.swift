import ArgumentParser
import Hosts
import Operations
import Workspace

/// The `--estate` option, shared by all commands that work on an estate.
struct EstateOption: ParsableArguments {
    @Option(
        name: .customLong("estate"),
        help: ArgumentHelp(
            """
            Use this estate file of at most \(InputLimit.estateFile.amount). Defaults to TRIVET_ESTATE, then to the \
            nearest trivet.yaml in this or a parent directory.
            """,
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
