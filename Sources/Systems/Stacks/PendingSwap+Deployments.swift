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
            || stack.databases(in: estate).contains(where: databases.contains)
        guard usesDataNow || willUseData, let danger = danger(among: present) else { return nil }
        return Failure(
            .refused,
            "the stack \(stack.name) cannot be deployed until \(title) has finished: \(danger)",
            next: "run `\(command)`, then the same command again"
        )
    }

    /// Returns an error if the stack's data is still being replaced. Removing the stack would delete the service labels
    /// that record the unfinished replacement.
    package func refusal(toRemove stack: String) -> Failure? {
        guard stacks.contains(stack) else { return nil }
        return Failure(
            .refused,
            "the stack \(stack) cannot be removed until \(title) has finished",
            next:
                "put the stack back and run `\(command)`, or cancel the operation with `trivet service resume` for each held service"
        )
    }

    package func missingVolume(among present: EstateVolumes) -> String? {
        volumes.first { name in !present.volumes.contains { $0.name == name && (host == nil || $0.host == host) } }
    }

    private func danger(among present: EstateVolumes?) -> String? {
        guard kind == .replacement else { return "its databases and volumes may be from different times" }
        guard let present else { return "no agent reports whether the volume is in place" }
        return missingVolume(among: present).map { "the volume \($0) is missing" }
    }
}

extension Stack {
    /// The stack's own and external volumes.
    var volumeNames: [String] { volumes.map(\.name) + externals.filter { $0.kind == .volume }.map(\.name) }
}
