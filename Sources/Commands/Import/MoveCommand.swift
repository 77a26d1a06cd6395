internal import ArgumentParser
internal import Escaping
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Import
internal import Planning
internal import Systems
internal import Trust

/// `trivet move`
struct MoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Bring an adopted application over from its old server, or back.",
        discussion: """
            Copies while it runs, shows how long the rest will take, and asks. Then it stops the application, copies and compares the rest,
            starts it here, and has the old web server forward. What fails before that is undone. The cut-over goes on if you stop waiting.

            EXAMPLES
              trivet move forum
              trivet move forum --back
              trivet move --finish --from root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack that `trivet adopt` made.", completion: .estate(.stacks)) var app: String?
    @Option(help: ArgumentHelp("The old server; else the stack's `from`.", valueName: "login")) var from: String?
    @Flag(help: "Back to the old server, with all that was written here.") var back = false
    @Flag(help: "Only copy, and show the times.") var warm = false
    @Flag(help: "End the link to the old server, and with it all forwarding.") var finish = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout until its pages answer here.", valueName: "seconds")) var timeout = 120

    func validate() throws {
        guard finish ? app == nil && from != nil : app != nil else {
            throw ValidationError("name a stack, or say --finish --from LOGIN")
        }
    }

    func run() async throws {
        let workspace = try estate.workspace()
        guard let app else { return try await endLink(workspace) }
        let link = try await link(app, workspace)
        let target = back ? "at \(link.login)" : "here"
        try await link.open(isSaid: yes)
        guard try await link.perform("look").last != "place: \(back ? "there" : "here")" else {
            return Terminal.say("\(app) runs \(target).")
        }
        let data = (link.plan.folders.map(\.path) + link.plan.databases).joined(separator: ", ")
        if back {
            try Terminal.agree(
                "Replace \(data) \(target) by what is here?",
                otherwise: "nothing was changed",
                isSaid: yes
            )
        }
        if !back { try await bringImages(link) }
        Terminal.say("copying while \(app) runs: \(data)")
        try await link.perform("warm")
        for decision in link.plan.decisions + link.unforwardedNames where !back { Terminal.say("  ! \(decision)") }
        guard !warm else { return Terminal.say("\(app) runs on where it is; without --warm it moves.") }
        try Terminal.agree(
            "Stop \(app), and start it \(target)?",
            otherwise: "\(app) runs on where it is; the copy stays for the next time",
            isSaid: yes
        )
        try await link.perform("cut_over")
        if link.estate.backup != nil, !back {
            _ = try? await BackupView(workspace).wish(
                link.plan.databases.map { BackupItem(.database, $0) }
                    + link.plan.folders.map { BackupItem(.volume, $0.volume) }
            )
        }
        Terminal.say(
            "\(app) runs \(target). "
                + (back
                    ? "Its names must lead there in the DNS."
                    : "Try it, then change its names in the DNS; `trivet move \(app) --back` is the way back.")
        )
    }

    private func endLink(_ workspace: Workspace) async throws {
        try Terminal.agree(
            "Visitors who still come to the old server get errors from then on. End the link?",
            otherwise: "it stays",
            isSaid: yes
        )
        let link = try await OldLink(from ?? "", workspace)
        // The link stays while a database follows, so it is restricted first. A failure of that must not prevent its removal.
        try? await link.restrictEarlierLinks()
        try await link.perform("unlink")
        Terminal.say("The link is gone. Remove `from:` from the stacks that have moved.")
    }

    private func link(_ app: String, _ workspace: Workspace) async throws -> OldLink {
        let known = try workspace.estate()
        guard let stack = known.stack(named: app), let login = from ?? stack.from else {
            throw Failure.unknown(
                "no stack has an old server and the name",
                [app],
                among: known.stacks.filter { $0.from != nil }.map(\.name),
                listing: "trivet adopt USER@OLD"
            )
        }
        let file = Paths.join(Paths.directory(of: stack.compose), MovePlan.file)
        guard var plan = try? JSONDecoder().decode(MovePlan.self, from: Data((workspace.files.text(file) ?? "").utf8))
        else {
            throw Failure(
                .invalid,
                "\(file) is missing or damaged",
                next: "take it from version control, or remove the stack and `trivet adopt \(login)`"
            )
        }
        plan.revealCron(of: stack, secrets: try await workspace.store.load())
        guard plan.faults.isEmpty else {
            throw InvalidEstate(
                faults: plan.faults.map { Fault(file: file, problem: $0, remedy: "correct or remove that entry") }
            )
        }
        guard known.hosts.count == 1 || known.storage.engine == .ceph || plan.folders.isEmpty else {
            throw Failure(
                .refused,
                "each host has volumes of its own",
                next: "hold the stack on one host by a constraint, and use `trivet volume copy --exact --host NAME`"
            )
        }
        var link = try await OldLink(login, workspace)
        (link.app, link.plan, link.isBack, link.timeout) = (app, plan, back, max(1, min(timeout, 86_400)))
        return link
    }

    /// To the registry, into the paused services, and to all hosts: none of it belongs into the outage.
    private func bringImages(_ link: OldLink) async throws {
        let (workspace, app) = (link.workspace, link.app)
        let option = ["--estate", "\(workspace.directory)/\(workspace.file)"]
        if let image = link.plan.build, let compose = link.estate.stack(named: app)?.compose {
            try await ImageBuildCommand.parse(
                [
                    Paths.join(workspace.directory, Paths.directory(of: compose)), "--tag", image, "--host",
                    link.estate.hosts[0].name,
                ] + option
            ).run()
        }
        try await link.perform("fetch_images")
        try await DeployCommand.parse([app, "--yes"] + option).run()
        let images = try await workspace.intent().stacks.filter { $0.name == app }.flatMap(\.services).map(\.image)
            .unique
        // An image that needs a login is left to Swarm.
        try await Sessions.with(link.estate.hosts, connector: workspace.connector) { sessions in
            for image in images {
                _ = await sessions.each {
                    try await sessions.run(Command("docker", ["pull", "--quiet", image], timeout: 900), on: $0)
                }
            }
        }
    }
}
