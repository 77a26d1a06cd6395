import ArgumentParser
import FoundationEssentials
import Operations

/// The arguments that `trivet exec` and `trivet run` share.
struct ProgramOptions: ParsableArguments {
    @Argument(
        parsing: .postTerminator,
        help: "The program and its arguments. Defaults to bash, or to sh if bash is missing."
    )
    var command: [String] = []
    @Option(
        name: [.customShort("u"), .long],
        help: ArgumentHelp("Run as this user name or UID, optionally followed by :GROUP.")
    )
    var user: String?
    @Option(name: [.customShort("w"), .long], help: ArgumentHelp("Run in this directory.", valueName: "path"))
    var workdir: String?
    @Option(
        name: [.customShort("e"), .long],
        help: ArgumentHelp(
            "Set an environment variable. Without =VALUE, the local value is used. Can be repeated.",
            valueName: "name=value"
        )
    )
    var env: [String] = []

    /// Describes the program. The caller sets its container.
    func program() throws -> ContainerProgram {
        let variables = try ContainerProgram.variables(env, ProcessInfo.processInfo.environment)
        return ContainerProgram(container: "", words: command, user: user, directory: workdir, variables: variables)
    }
}
