import Escaping
import Estate
import Hosts
package import Operations
import Trust
import Workspace

/// Reads an old server, and writes its applications into the estate.
package struct ServerAdopter: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func adopt(_ login: String) async throws -> Adoption {
        _ = try await workspace.intent()
        let link = try await OldLink(login, context)
        say("reading \(login), and the sizes of its directories")
        let adoption = try await Adoption(
            link.read("everything"),
            login: login,
            estate: link.estate,
            text: workspace.text(),
            source: workspace.files,
            secrets: workspace.store.load()
        )
        try await write(adoption)
        return adoption
    }

    /// Writes the adopted stacks. The estate file comes last, so that an interrupted command can be rerun.
    private func write(_ adoption: Adoption) async throws {
        let report = adoption.report(updating: try workspace.files.text("MOVING.md") ?? "")
        let stacks = ConfinedDirectory(workspace.absolute("stacks"))
        for (path, content) in adoption.contents {
            try stacks.write(bytes: content, to: Paths.rest(of: path, behind: "stacks"))
        }
        if !adoption.secrets.isEmpty {
            try await workspace.store.update { $0.merge(adoption.secrets) { old, _ in old } }
        }
        try ConfinedDirectory(workspace.directory).write(report, to: "MOVING.md")
        try workspace.write(adoption.estateText)
    }
}
