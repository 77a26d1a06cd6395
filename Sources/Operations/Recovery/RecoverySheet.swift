import Estate
import FoundationEssentials
import Planning
import Systems
package import Trust
import Workspace

/// The printed page from which an estate can be recovered.
package struct RecoverySheet: Workflow {
    package static let question = "The line of the recovery sheet: "

    package let context: OperationContext
    private let estate: Estate
    private let spec: BackupSpec

    package init(_ context: OperationContext) throws {
        self.context = context
        estate = try context.workspace.estate()
        guard let spec = estate.backup else {
            throw Failure(.invalid, "the estate has no backups", next: "write `backup:` in the estate file")
        }
        self.spec = spec
    }

    /// Reads the estate from the backups with the line of a printed sheet.
    package func check(_ line: RecoveryLine) async throws {
        let estate = try await RecoverySource(spec, context).estate(line)
        say(
            "The line opens the backups at \(spec.target): \(estate.files.count) files of the estate, "
                + (estate.isSealed
                    ? "as they were applied."
                    : "without the seal that `trivet apply` makes for this line: a host could have changed them.")
        )
    }

    /// Lets the line open the backups, and returns the sheet's text.
    package func issue(_ line: RecoveryLine) async throws -> String {
        try await BackupClient(context).admit(line)
        if workspace.store.isShared, try await EstateSeal.share(line, in: workspace.store) {
            say(
                "Run `trivet apply`, and keep secrets.yaml.age in your version control: it knows this sheet now."
            )
        }
        let logins = try await BackupSetup(context).logins(of: estate)
        if let refusal = try await BackupSetup(context).authorise(logins, spec.target) {
            say("`authorized_keys` there could not be looked at: \(refusal)")
            say("It must hold this line, or the sheet opens nothing: \(logins.last ?? "")")
        }
        return try await text(line)
    }

    private func text(_ line: RecoveryLine) async throws -> String {
        var more = ""
        if let server = spec.target.server {
            let pins = KnownHosts(directory: workspace.directory)
            let prints = try await pins.pinned(
                beside: try await pins.scanBackupServer(Host(name: "", ssh: server, address: ""))
            )
            more = "The machine there shows one of these keys:\n\n" + prints.map { "    \($0)\n" }.joined() + "\n"
        } else if let login = try await RecoverySource(spec, context).login {
            more = "Then it asks for a password:\n\n    \(login.password.reveal())\n\n"
        }
        return """
            RECOVERY SHEET OF \(estate.name.uppercased()), \(Date().ISO8601Format().prefix(10))

            When every server and every computer of yours is gone, this page brings the estate back.
            On any Debian machine with Trivet:

                trivet recover \(spec.target)\(spec.user.map { " --user \($0)" } ?? "")

            It asks for this line:

                \(line.line.reveal())

            \(more)Who has this page can read and change everything. Keep it as you keep a passport, and a second one
            in another building. `trivet backup sheet --check` tries it.
            """
    }
}
