import Escaping
import Estate
import FoundationEssentials
import Import
import Planning
import Systems
import Trust
import Workspace

/// Migrates an application that `trivet adopt` has imported from its old server into the estate, or back.
package struct ApplicationMove: Workflow {
    package let context: OperationContext
    /// The old server's SSH login. It defaults to the stack's `from`.
    let from: String?
    let back: Bool
    /// The seconds that the application's pages get to respond.
    let timeout: Int

    package init(_ context: OperationContext, from: String?, back: Bool, timeout: Int) {
        self.context = context
        self.from = from
        self.back = back
        self.timeout = timeout
    }

    package func move(_ app: String, onlyCopy: Bool) async throws {
        let link = try await link(app)
        let target = back ? "at \(link.login)" : "here"
        try await link.open()
        guard try await link.perform("look").last != "place: \(back ? "there" : "here")" else {
            return say("\(app) runs \(target).")
        }
        try await link.checkSequences()
        let data = (link.plan.folders.map(\.path) + link.plan.databases).joined(separator: ", ")
        if !link.plan.databases.isEmpty { say(MoveWarnings.whileFollowing(link.plan.databases)) }
        if back {
            try dialogue.agree(
                "Replace \(data) \(target) with the estate's data?",
                otherwise: "nothing was changed"
            )
        }
        if !back { try await bringImages(link) }
        say("copying while \(app) runs: \(data)")
        try await link.perform("warm")
        for decision in link.plan.decisions + link.unforwardedNames where !back { say("  ! \(decision)") }
        guard !onlyCopy else {
            return say("\(app) is copied but not moved. Run the command without --copy-only to move it.")
        }
        if !back { say(MoveWarnings.beforeCutOver) }
        try dialogue.agree(
            "Moving is experimental. Stop \(app), and start it \(target)?",
            otherwise: "\(app) was not moved; the copy is kept for the next attempt"
        )
        try await link.perform("cut_over")
        if link.estate.backup != nil, !back {
            _ = try? await BackupClient(context).wish(
                link.plan.databases.map { BackupItem(.database, $0) }
                    + link.plan.folders.map { BackupItem(.volume, $0.volume) }
            )
        }
        say(
            "\(app) runs \(target). "
                + (back
                    ? "Point its DNS records to the old server."
                    : "Test it, then update its DNS records. To undo the move, run `trivet move \(app) --back`.")
        )
        if !back { say(MoveWarnings.afterCutOver) }
    }

    package func endLink() async throws {
        try dialogue.agree(
            "Visitors who still reach the old server will get errors. Remove the link that forwards them to the estate?",
            otherwise: "the link was not removed"
        )
        let link = try await OldLink(from ?? "", context)
        // Restrict the SSH tunnel to the old server first, because it cannot be removed while a database replicates. If
        // restricting fails, still try to remove it.
        try? await link.restrictEarlierLinks()
        try await link.perform("unlink")
        say("The old server's link is gone. Remove `from:` from the stacks that have moved.")
    }

    private func link(_ app: String) async throws -> OldLink {
        let known = try workspace.estate()
        guard let stack = known.stack(named: app), let login = from ?? stack.from else {
            throw Failure.unknown(
                "there is no adopted stack named",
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
                next: "restore it from version control, or remove the stack and run `trivet adopt \(login)`"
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
                "cannot move directories into an estate that has several hosts but no shared storage",
                next:
                    "pin the stack to one host with a placement constraint, and use `trivet volume copy --exact --host NAME`"
            )
        }
        var link = try await OldLink(login, context)
        link.app = app
        link.plan = plan
        link.isBack = back
        link.timeout = max(1, min(timeout, 86_400))
        return link
    }

    /// Pushes the images, deploys the paused services and pulls on all hosts in advance, to keep the outage short.
    private func bringImages(_ link: OldLink) async throws {
        let app = link.app
        if let image = link.plan.build, let compose = link.estate.stack(named: app)?.compose {
            let directory = Paths.join(workspace.directory, Paths.directory(of: compose))
            let pushed = try await ImageBuild(
                context,
                directory: directory,
                tag: image,
                host: link.estate.hosts[0].name
            ).run()
            say("pushed from \(pushed.host)")
            dialogue.output("image: \(pushed.image)")
        }
        try await link.perform("fetch_images")
        try await Deployment(context.agreed).deploy(app)
        let images = try await workspace.intent().stacks.filter { $0.name == app }.flatMap(\.services).map(\.image)
            .unique
        // Ignore failed pulls. Swarm later pulls the images that need a registry login.
        try await connections.withAll(link.estate.hosts) { sessions in
            for image in images {
                _ = await sessions.each {
                    try await sessions.run(Command("docker", ["pull", "--quiet", image], timeout: 900), on: $0)
                }
            }
        }
    }
}
