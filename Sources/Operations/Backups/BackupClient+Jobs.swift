import AgentAPI
import DataStores
import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

extension BackupClient {
    /// Backs up the named stacks, databases and volumes now, or everything if none is named.
    ///
    /// - Parameter acceptsSmaller: whether a stack's dump is saved even if it has shrunk by more than half.
    package func save(_ what: [String], acceptsSmaller: Bool = false) async throws {
        let earlier = try await report()
        let scope = try await makeScope(of: what)
        // A service that fails over after the hosts have listed their data is not dumped, so look for it before that.
        let absent: Set<String>? = scope.dumps == [] ? [] : try? await absentServices(beside: earlier)
        let outcome: SaveOutcome = try await follow(earlier.hosts.map(\.host)) { follower, _ in
            try await follower.request([], refreshing: scope.refresh(given: earlier.items))
            let awaitsAll: Bool = what.isEmpty || !scope.stacks.isEmpty
            let known = try await follower.awaitLists(fromAll: awaitsAll) { scope.refresh(given: $0.items) }
            let isNewLoss: Bool = known.missing.keys.contains { earlier.missing[$0] == nil }
            let omissions: [String] = scope.omissions(in: known, absent: isNewLoss ? nil : absent)
            let items = try await chosenItems(in: scope, among: known.items, explainingAbsenceBy: omissions)
            if acceptsSmaller { try await acceptSmallerDumps(of: items, on: known.hosts) }
            let saved = try await follower.save(items, known: known)
            return SaveOutcome(known: known, items: items, omissions: omissions, saved: saved)
        }
        let (known, items, saved) = (outcome.known, outcome.items, outcome.saved)
        let stacks: [StackData] = what.compactMap { scope.stacks[$0] }
        if let warning = known.placeWarning { say("warning: \(warning)") }
        for record in saved.records { sayWarnings(of: record) }
        if what.isEmpty {
            for warning in known.undumpedWarnings { say("warning: \(warning)".visible) }
        }
        let failures =
            saved.records.compactMap { Self.failure(of: $0, before: known) }
            + (saved.gone + stacks.flatMap(known.unavailableItems)).map { Self.refusal(of: $0, in: known) }
        let torn: [BackupItem] = saved.records.filter { $0.inconsistency != nil }.compactMap { $0.job.item }
        let unsaved: [String] = what.isEmpty ? known.unsaved : Self.unsaved(of: stacks.flatMap(\.items) + items, known)
        let gaps: [String] = torn.map { "the backup of \($0) is inconsistent" } + unsaved + outcome.omissions
        let all: [Failure] = failures + gaps.map { Failure(.refused, $0.visible, next: "trivet backup") }
        guard all.isEmpty else { throw Failures(all: all) }
        let read = saved.records.compactMap(\.read).reduce(0, +)
        let added = saved.records.compactMap(\.added).reduce(0, +)
        say("\(saved.records.count) saved: \(ByteCount.text(read)) read, \(ByteCount.text(added)) of it new")
    }

    private struct SaveOutcome: Sendable {
        /// The hosts' report from before the backups.
        let known: EstateBackups
        let items: [BackupItem]
        let omissions: [String]
        let saved: BackupFollower.Saved
    }

    private func makeScope(of names: [String]) async throws -> BackupScope {
        let estate = try workspace.draft()
        var scope = BackupScope(names: names)
        for name in names { if let stack = try? await stack(named: name) { scope.stacks[name] = stack } }
        var stacks: [StackData]? = names.compactMap { scope.stacks[$0] }
        if names.isEmpty { stacks = try? await workspace.intent().stacks.map { StackData($0, in: estate) } }
        let running: [String] = estate.stacks.filter { !$0.isPaused }.map(\.name)
        scope.dumps = stacks?.filter { running.contains($0.stack) }.flatMap(\.items).filter { $0.kind == .dump }
        for database in estate.database?.databases ?? [] {
            scope.databases.append(BackupItem(.database, database.name))
        }
        for database in estate.postgres?.databases ?? [] {
            scope.databases.append(BackupItem(.postgres, database.name))
        }
        return scope
    }

    /// Returns the services with files that may run on a host that is missing from the report.
    private func absentServices(beside known: EstateBackups) async throws -> Set<String> {
        guard !known.missing.isEmpty else { return [] }
        let services: [ServiceStatus] = try await agents.get(SwarmAPI.services)
        let seen: EstateContainers = try await agents.get(SwarmAPI.estateContainers)
        let running = seen.containers.filter { $0.state == .running && known.missing[$0.host] == nil }
        let wanted: [String] = services.filter { $0.keepsFiles == true && $0.desired > 0 }.map(\.name)
        return Set(wanted).subtracting(running.map { "\($0.stack)_\($0.service)" })
    }

    private func chosenItems(in scope: BackupScope, among known: [BackupItem], explainingAbsenceBy omissions: [String])
        async throws -> [BackupItem]
    {
        guard !scope.names.isEmpty else { return known }
        var items: [BackupItem] = []
        for name in scope.names {
            var found: [BackupItem] = scope.items(named: name, among: known)
            if found.isEmpty, scope.stacks[name] != nil, !omissions.isEmpty { continue }
            // The general search explains why a name stands for nothing.
            if found.isEmpty { found = try await find(name, among: known) }
            items += found
        }
        return items.unique
    }

    /// Runs restore tests of the named databases and volumes, or verifies a part of the repository if none is named.
    package func check(_ what: [String]) async throws {
        let backups = try await report()
        let known = backups.items.filter { $0.kind.isTested }
        let items = try await find(what, among: known)
        try await expectBackups(of: items)
        for item in items {
            let record = try await perform(.prove(item, rows: backups.proof(of: item)?.rows))
            try record.check()
            sayWarnings(of: record)
            say("\(item): \(record.words.split(separator: "\n").last ?? "")")
        }
        guard what.isEmpty else { return }
        try await perform(.check(part: Int.random(in: 0..<30))).check()
        say("no errors were found in the checked part of the repository")
    }

    /// Refuses items without a backup, because their tests would be recorded as failures.
    private func expectBackups(of items: [BackupItem]) async throws {
        guard !items.isEmpty else { return }
        let saved = Set(try await snapshots().flatMap(\.tags))
        let failures = items.filter { !saved.contains($0.rawValue) }.map {
            Failure(.refused, "there is no backup of \($0) yet", next: "trivet backup run \($0)")
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    /// Lets the next dump of each server count, however much smaller it is than the previous one.
    private func acceptSmallerDumps(of items: [BackupItem], on hosts: [HostBackups]) async throws {
        let chosen = try workspace.draft().hosts.filter { host in hosts.contains { $0.host == host.name } }
        try await connections.withAll(chosen) { sessions in
            for host in hosts {
                for item in items where item.kind == .dump && host.offers.contains(item) {
                    _ = try await sessions.runJob(DumpSignal.acceptSmaller(item), on: host.host)
                }
            }
        }
    }

    private func sayWarnings(of record: BackupRecord) {
        for warning in record.warnings ?? [] { say("warning: \(record.job): \(warning)".visible) }
    }

    /// Returns the hosts' sentences about unsaved data in the items. Such a sentence starts with the data's place.
    static func unsaved(of items: [BackupItem], _ known: EstateBackups) -> [String] {
        var sentences: [String] = []
        for host in known.hosts {
            for sentence in host.unsaved ?? [] {
                let subject: String = sentence.bytes(before: " on \(host.host) is not backed up")
                let place: String = subject.bytes(before: " is not backed up")
                if items.contains(where: { $0.holds(place) }) { sentences.append(sentence) }
            }
        }
        return sentences.unique
    }

    private static func refusal(of item: BackupItem, in known: EstateBackups) -> Failure {
        if let suspension = known.suspension(of: item) { return suspension.refusal(of: item) }
        return Failure(.refused, "no host can back up \(item) now", next: "run `trivet status` to see what is wrong")
    }

    private static func failure(of record: BackupRecord, before known: EstateBackups) -> Failure? {
        guard let problem = record.problem, let item = record.job.item else { return nil }
        // Mention the last good backup only if it is known. Before the repository has been read, a backup may exist
        // without being listed.
        let isKnown = known.listing != nil || known.saved(item) != nil
        let lastGood = isKnown ? "; \(known.lastGoodBackup(of: item, now: Date()))" : ""
        return Failure(
            .refused,
            "\(record.job) failed\(lastGood)",
            host: record.host,
            words: problem,
            next: "trivet backup"
        )
    }
}
