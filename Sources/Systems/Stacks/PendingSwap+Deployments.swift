package import EngineTypes
package import Estate
package import Planning

extension PendingSwap {
    /// Returns an error if this unfinished replacement of volumes or databases makes deploying the stack unsafe. A
    /// deployment would run jobs and start new services on the half-replaced data.
    ///
    /// - Parameter present: the existing volumes, or nil if no agent could list them.
    package func refusal(of stack: Stack, in estate: Estate, services: [Docker.Service], present: EstateVolumes?)
        -> Failure?
    {
        let usesDataNow = services.contains { $0.spec.labels?[Labels.stack] == stack.name && affects($0) }
        let willUseData =
            stack.volumeNames.contains(where: volumes.contains)
            || stack.databases(in: estate).contains(where: items.contains)
        guard usesDataNow || willUseData, let danger = danger(among: present) else { return nil }
        return Failure(
            .refused,
            "the stack \(stack.name) cannot be deployed until \(title) has finished: \(danger)",
            next: "run `\(command)`, then the same command again"
                + (isReplacement ? "" : ". To give it up instead, run `\(commandsToGiveUp(among: services))`")
        )
    }

    /// Returns an error if the stack's data is still being replaced. Removing the stack would delete the service labels
    /// that record the unfinished replacement. The restore of a dump concerns only one server, and is given up instead.
    package func refusal(toRemove stack: String, services: [Docker.Service]) -> Failure? {
        guard stacks.contains(stack), operation != .dumpRestore else { return nil }
        return Failure(
            .refused,
            "the stack \(stack) cannot be removed until \(title) has finished",
            next:
                "put the stack back and run `\(command)`, or give it up with `\(commandsToGiveUp(among: services))`"
        )
    }

    /// Returns an error if this unfinished swap concerns a stack whose image is about to change. The update could restart
    /// a database server during its swap, and its restore point would hold half-replaced data.
    ///
    /// - Parameter databases: the estate's databases that the stack can write to.
    package func refusal(toUpdate stack: String, writingTo databases: [BackupItem], services: [Docker.Service])
        -> Failure?
    {
        let usesData = services.contains { $0.spec.labels?[Labels.stack] == stack && affects($0) }
        guard usesData || databases.contains(where: items.contains) else { return nil }
        return Failure(.refused, "\(title) has not finished. An operator must run `\(command)` first")
    }

    /// Returns a warning if removing the stack gives up the restore of a dump.
    package func warning(aboutRemoving stack: String) -> String? {
        guard stacks.contains(stack), operation == .dumpRestore else { return nil }
        return "removing the stack \(stack) gives up \(title), so the database in its volume may be incomplete"
    }

    package func missingVolume(among present: EstateVolumes) -> String? {
        volumes.first { name in !present.volumes.contains { $0.name == name && (host == nil || $0.host == host) } }
    }

    private func danger(among present: EstateVolumes?) -> String? {
        guard isReplacement else { return risk }
        guard let present else { return "no agent reports whether the volume is in place" }
        return missingVolume(among: present).map { "the volume \($0) is missing" }
    }
}

extension Stack {
    /// The stack's own and external volumes.
    var volumeNames: [String] { volumes.map(\.name) + externals.filter { $0.kind == .volume }.map(\.name) }
}
