import Escaping
import Estate
import FoundationEssentials
package import Operations
import Planning
import Systems
import Trust
import Workspace

/// Migrates an application that `trivet adopt` has imported from its old server into the estate, or back.
package struct ApplicationMove: Workflow {
    /// The last stage that the command performs.
    package enum Goal: Sendable { case copy, rehearsal, cutOver }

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

    /// Moves the application that the report names, and fills in the report as far as the move gets.
    package func move(until goal: Goal, report: inout MoveReport) async throws {
        let app = report.app
        let link = try await link(app)
        let tunnel = try await TunnelHandover(context, app: app, plan: link.plan)
        if !back { report.decisions = link.plan.openDecisions }
        try await link.open()
        report.location = try await link.perform(.locate).location
        guard report.location != target else {
            if goal == .cutOver { try await tunnel?.finish(back: back) }
            say("\(app) runs \(destination(link)).")
            let accepted = report.accepted
            if !back { try await link.perform(.review) { $0.accepted = accepted } }
            return
        }
        if goal != .copy, !back, let refusal = link.plan.missingRoute(of: app, names: link.names) { throw refusal }
        try await copy(link, report: &report)
        guard goal != .copy else {
            return say("\(app) is copied but not moved. Run the command without --copy-only to move it.")
        }
        if !back { try await rehearse(link, report: &report) }
        if let refusal = report.refusal(onlyDifferences: goal == .rehearsal) { throw refusal }
        guard goal == .cutOver else {
            return say("\(app) is rehearsed but not moved. Run the command without --rehearse to move it.")
        }
        try await cutOver(link, tunnel: tunnel, report: &report)
    }

    private var target: MoveSide { back ? .oldServer : .estate }

    private func destination(_ link: OldLink) -> String { back ? "at \(link.login)" : "here" }

    private func copy(_ link: OldLink, report: inout MoveReport) async throws {
        let data = (link.plan.folders.map(\.path) + link.plan.databases).joined(separator: ", ").visible
        if !link.plan.databases.isEmpty { say(MoveWarnings.whileFollowing(link.plan.databases)) }
        if back {
            try dialogue.agree(
                "Replace \(data) \(destination(link)) with the estate's data? The replaced data is kept there.",
                otherwise: "nothing was changed"
            )
        } else {
            report.image = try await buildImage(link)
            try await deployPaused(link)
        }
        say("copying while \(link.app) runs: \(data)")
        let accepted = report.accepted
        let reply = try await link.perform(.copy) { $0.accepted = accepted }
        defer { if let overwrite = reply.overwrite { report.decisions.append(overwrite) } }
        guard !back else { return }
        for note in (link.plan.notes ?? []) + link.unforwardedNames { say("  note: \(note.visible)") }
        for decision in report.decisions {
            let mark = report.accepted.contains(decision.name) ? " (accepted)" : ""
            say("  ! \(decision.name)\(mark): \(decision.text.visible)")
        }
    }

    private func rehearse(_ link: OldLink, report: inout MoveReport) async throws {
        say("rehearsing \(link.app) on a throwaway copy of its data")
        report.rehearsal = try await link.perform(.rehearse).rehearsal
        for line in report.rehearsal?.lines(accepting: report.accepted) ?? [] { say(line) }
        for name in report.unknownNames { say("note: `--accept \(name)` matches no decision or difference") }
    }

    private func cutOver(_ link: OldLink, tunnel: TunnelHandover?, report: inout MoveReport) async throws {
        let app = link.app
        if !back { say(MoveWarnings.beforeCutOver) }
        try await tunnel?.prepare(back: back)
        try dialogue.agree(
            "Moving is experimental. Stop \(app), and start it \(destination(link))?",
            otherwise: "\(app) was not moved; the copy is kept for the next attempt"
        )
        let expectations = report.rehearsal?.expectations ?? []
        let accepted = report.accepted
        report.location = nil
        let reply = try await link.perform(.cutOver) { request in
            request.expectations = expectations
            request.accepted = accepted
        }
        report.outageSeconds = reply.outageSeconds
        report.location = target
        try await tunnel?.finish(back: back)
        let advice = " Test it, then " + (back ? "point its DNS records to the old server." : "update its DNS records.")
        say("\(app) runs \(destination(link))." + (tunnel == nil ? advice : ""))
        guard !back else { return }
        say(MoveWarnings.afterCutOver)
        say("To undo the move, run `trivet move \(app) --back`.")
        guard link.estate.backup != nil else { return }
        let databases: [BackupItem] = link.plan.databases.map { BackupItem(.database, $0) }
        let volumes: [BackupItem] = link.plan.folders.map { BackupItem(.volume, $0.volume) }
        // If this request fails, the next scheduled backup includes the data.
        _ = try? await BackupClient(context).wish(databases + volumes)
    }

    /// Removes the link to the old server, and returns Trivet's changes that remain there.
    package func endLink(accepting accepted: [String]) async throws -> [String] {
        try dialogue.agree(
            "Visitors who still reach the old server will get errors. Remove the link that forwards them to the estate?",
            otherwise: "the link was not removed"
        )
        var link = try await OldLink(from ?? "", context)
        // No stack can have this name, so the script that cleans up replaces no application's script.
        link.app = "_finish"
        // Restrict the SSH tunnel to the old server first, because it cannot be removed while a database replicates. If
        // restricting fails, still try to remove it.
        try? await link.restrictEarlierLinks()
        let leftovers = try await link.perform(.finish) { $0.accepted = accepted }.leftovers ?? []
        say("The old server's link is gone. Remove `from:` from the stacks that have moved.")
        if !leftovers.isEmpty { say("These changes remain at \(link.login). Run the commands there as root.") }
        for leftover in leftovers { say("  - \(leftover.visible)") }
        return leftovers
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
        var plan: MovePlan
        do {
            plan = try JSONDecoder().decode(MovePlan.self, from: Data((workspace.files.text(file) ?? "").utf8))
        } catch {
            throw Failure(
                .invalid,
                "\(file) is missing or damaged",
                words: "\(error)",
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

    /// Builds and pushes the image of a site, and returns its name.
    private func buildImage(_ link: OldLink) async throws -> String? {
        guard let image = link.plan.build, let compose = link.estate.stack(named: link.app)?.compose else { return nil }
        let directory = Paths.join(workspace.directory, Paths.directory(of: compose))
        let pushed = try await ImageBuild(context, directory: directory, tag: image, host: link.estate.hosts[0].name)
            .run()
        say("pushed from \(pushed.host)")
        return "\(pushed.image)"
    }

    /// Pushes the images, deploys the paused services and pulls on all hosts in advance, to keep the outage short.
    private func deployPaused(_ link: OldLink) async throws {
        let app = link.app
        try await link.perform(.fetchImages)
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
