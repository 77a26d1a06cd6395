package import EngineTypes
import Estate
package import Planning
package import Systems

/// The facts about a stack that only a Swarm manager's agent knows: which data it uses, and its releases.
package struct StackRecord: Sendable, Equatable, Codable {
    /// The estate's databases that the stack can write to.
    package var databases: [BackupItem]
    /// The volumes that the stack's services mount, and the host paths that they write to.
    package var mounts: [String]
    /// The kept releases, newest first.
    package var releases: [ReleaseSummary]
    /// The releases to which a rollback can return. The default of `trivet rollback` comes first.
    package var rollbackTargets: [Int]

    package init(databases: [BackupItem], mounts: [String], history: ReleaseHistory) {
        self.databases = databases
        self.mounts = mounts
        releases = history.summaries
        let choices: [Int?] = [nil] + history.summaries.map { (release: ReleaseSummary) -> Int? in release.number }
        let targets: [Int] = choices.compactMap { (choice: Int?) -> Int? in
            (try? history.target(choice, withData: false))?.number
        }
        rollbackTargets = targets.unique
    }

    /// Returns the record of each deployed stack, by the stack's name.
    package static func all(services: [Docker.Service], settings: [StackUpdates], histories: [ReleaseHistory])
        -> [String: StackRecord]
    {
        let stacks = Dictionary(grouping: services) { (service: Docker.Service) -> String in
            service.spec.labels?[Labels.stack] ?? ""
        }
        var records: [String: StackRecord] = [:]
        for (stack, own) in stacks where !stack.isEmpty {
            let volumes: [Docker.Service.Mount] = own.flatMap(\.mounts).filter { $0.kind == "volume" }
            let written: [Docker.Service.Mount] = own.flatMap(\.written)
            let sources: [String] = (volumes + written).compactMap(\.source)
            records[stack] = StackRecord(
                databases: settings.first { $0.stack == stack }?.items ?? [],
                mounts: Set(sources).sorted(),
                history: histories.first { $0.stack == stack } ?? ReleaseHistory(stack: stack)
            )
        }
        return records
    }
}
