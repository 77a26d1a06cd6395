import ArgumentParser
import FoundationEssentials
import Lab

/// The `--name` option, which selects a lab.
struct LabOptions: ParsableArguments {
    @Option(help: "Select the lab. Defaults to the current estate's lab, or to the only lab.")
    var name: String?

    func lab() throws -> Lab {
        try LabStore().choose(name, near: FileManager.default.currentDirectoryPath)
    }

    func power(_ lab: Lab) -> LabPower { LabPower(lab: lab, paths: LabPaths(), progress: .standardError) }
}

extension LabOutput {
    /// Prints progress messages to standard error, which keeps standard output free for data.
    static let standardError = LabOutput { Terminal.say($0) }
}
