import AgentAPI
import DataStores
import EngineTypes
import Estate
package import FoundationEssentials
import Planning
import Platform
package import Systems
import Workspace

/// Starts a private copy of a stack, or finds the one that it has. See docs/internals/copies.md.
package struct StackCopying: Workflow {
    package let context: OperationContext
    let stack: String
    package var moment: Date?
    package var images: [String] = []
    /// Databases that the estate file does not connect with the stack.
    package var databases: [String] = []

    package init(_ context: OperationContext, stack: String) {
        self.context = context
        self.stack = stack
    }

    /// Returns once the copy's application works or has failed.
    package func run() async throws -> CopyStatus {
        let client = CopyClient(context)
        let hosts: [HostStatus] = try await agents.status().hosts
        let existing = hosts.flatMap { $0.copies ?? [] }.first {
            $0.purpose == .copy && [$0.stack, $0.name].contains(stack)
        }
        if let existing, moment == nil, images.isEmpty, databases.isEmpty {
            return try await client.awaitStart(of: existing)
        }
        let request: CopyRequest = try await request(for: existing?.stack ?? stack)
        let managers: [String] = hosts.filter { $0.answered && $0.swarm?.role == .manager }.map(\.name)
        // The request is checked before the old copy goes.
        var planned: StackCopy? = try await client.ask(CopiesAPI.plan, request, on: managers)
        if let existing {
            try dialogue.agree("Replace \(existing.name), and lose its changes?", otherwise: "the copy stays as it is")
            try await client.remove(existing)
            planned = try await client.ask(CopiesAPI.plan, request, on: managers)
        }
        guard let copy = planned else { throw Failure(.failed, "the agent has planned no copy", next: "trivet apply") }
        say("starting \(copy.name) on \(copy.host)")
        _ = try await client.ask(CopiesAPI.start, copy, on: [copy.host])
        return try await client.awaitStart(of: CopyStatus(copy))
    }

    private func request(for name: String) async throws -> CopyRequest {
        let design = try await workspace.intent()
        guard let stack = design.stacks.first(where: { $0.name == name }) else {
            throw Failure.unknown("there is no stack", [name], among: design.stacks.map(\.name))
        }
        let known: [BackupItem] =
            (design.estate.database?.databases ?? []).map { BackupItem(.database, $0.name) }
            + (design.estate.postgres?.databases ?? []).map { BackupItem(.postgres, $0.name) }
        let unknown: [String] = databases.filter { name in !known.contains { $0.name == name } }
        guard unknown.isEmpty else { throw Failure.unknown("there is no database", unknown, among: known.map(\.name)) }
        var request = CopyRequest(stack: name, who: dialogue.operatorName)
        request.images = images
        request.databases = StackDatabases(
            of: stack,
            in: design.estate,
            and: known.filter { databases.contains($0.name) }
        )
        guard let moment else { return request }
        let own = StackData(stack, in: design.estate)
        let data = StackData(stack: name, items: (own.items + (request.databases?.items ?? [])).unique)
        let survey = try await withStoreAccess { try await StackSurvey(of: data, in: context, via: $0) }
        try add(StackMoment(survey, notAfter: moment, isForCopy: true), from: survey, to: &request)
        return request
    }

    private func add(_ moment: StackMoment, from survey: StackSurvey, to request: inout CopyRequest) throws {
        let backup: StackBackup = moment.backup
        let time: String = LocalTime.text(backup.moment)
        let lacking: [BackupItem] = backup.missing.filter(survey.exists)
        guard lacking.isEmpty else {
            throw Failure(
                .invalid,
                "\(lacking.map(\.rawValue).joined(separator: " and ")) cannot be copied as of \(time), for lack of a backup",
                next: "choose a later time from `trivet backup list \(request.stack)`, or leave out --at"
            )
        }
        request.moment = backup.moment
        request.past = backup.parts.map {
            BackupRestore(item: $0.item, snapshot: $0.snapshot, into: $0.item.volume, until: $0.until)
        }
        let hosts: [HostBackups] = survey.report.hosts
        let replayed: [BackupRestore] = request.past.filter { !$0.item.kind.isFiles }
        let able = hosts.filter { host in
            replayed.allSatisfy { $0.item.store?.canRun($0, on: host, among: hosts) == true }
        }
        if !replayed.isEmpty { request.hosts = able.map(\.host) }
        for part in backup.strays {
            say("  ! \(part.item) is from \(LocalTime.text(part.time)), and the other data from \(time)")
        }
        for item in survey.data.items
        where item.kind.isFiles && !backup.parts.contains(where: { $0.item.withoutHost == item }) && survey.exists(item)
        {
            say("  ! \(item) is copied as it is now")
        }
    }
}
