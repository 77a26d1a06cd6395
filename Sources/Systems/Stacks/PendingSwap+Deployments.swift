package import EngineTypes
package import Estate
package import Planning

extension PendingSwap {
    /// Returns why a stack cannot be deployed now. A deployment runs jobs and starts new services, which no hold keeps stopped.
    ///
    /// - Parameter present: nil if no agent lists the volumes.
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

    /// A removal would delete the holds, and a later deployment would know nothing of the rollback.
    package func refusal(toRemove stack: String) -> Failure? {
        guard stacks.contains(stack) else { return nil }
        return Failure(
            .refused,
            "the stack \(stack) cannot be removed until \(title) has finished",
            next:
                "put the stack back and run `\(command)`, or give that up with `trivet service resume` for each held service"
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
