import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Operations
import Planning
import Systems
import Workspace

/// Switches an application's names at Cloudflare when no web server on the old server can forward its visitors. It
/// runs on the operator's machine, because hosts never get the API token.
struct TunnelHandover: Workflow {
    let context: OperationContext
    private let records: TunnelNameSwitch
    private let directory: String
    /// The other stacks that have a route on one of the names.
    private let neighbours: [String]

    /// The file next to `moving.json` that keeps the old server's DNS records for `--back`.
    private static let file = "old-dns.json"

    /// Returns nil if the old server forwards the visitors, or if the tunnel publishes none of the names.
    init?(_ context: OperationContext, app: String, plan: MovePlan) async throws {
        guard plan.web.isEmpty, try context.workspace.estate().edge.cloudflare != nil else { return nil }
        let design = try await context.workspace.intent()
        guard let stack = design.estate.stack(named: app), let records = TunnelNameSwitch(stack: app, in: design)
        else { return nil }
        self.context = context
        self.records = records
        directory = Paths.directory(of: stack.compose)
        neighbours = design.estate.stacks.filter { other in
            other.name != app && other.routes.contains { records.names.contains($0.hostName) }
        }.map(\.name)
    }

    private var names: String { records.names.joined(separator: ", ") }
    private var path: String { Paths.join(directory, Self.file) }

    /// Checks before the outage that the names can be switched, and tells the operator.
    func prepare(back: Bool) async throws {
        try await saveOldRecords()
        say("After the cut-over, this command switches the DNS records of \(names) at Cloudflare.")
        say("If it is interrupted, visitors get errors until you run it again.")
        if !neighbours.isEmpty { say("  ! The visitors of \(neighbours.joined(separator: ", ")) use these names too.") }
        if back { try reportUnsavedNames() }
    }

    /// Points the names to the side on which the application now runs.
    func finish(back: Bool) async throws {
        do {
            guard back else {
                try await saveOldRecords()
                try await records.pointToEstate()
                return say("The DNS records of \(names) lead to the estate's tunnel.")
            }
            let saved = try savedRecords()
            try await records.restore(saved)
            if !saved.isEmpty { say("The DNS records in \(path) are restored.") }
            try reportUnsavedNames()
        } catch {
            say("The DNS records of \(names) may still lead to the stopped copy. Run the same command again.")
            throw error
        }
    }

    private func reportUnsavedNames() throws {
        let saved = try savedRecords()
        for name in records.names where saved[name] == nil {
            say("  ! \(path) has no earlier record for \(name). Point that name to the old server yourself.")
        }
    }

    private func saveOldRecords() async throws {
        let current = try await records.oldRecords()
        guard !current.isEmpty else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted]
        let data = try encoder.encode(savedRecords().merging(current) { _, new in new })
        let text = String(decoding: data, as: UTF8.self) + "\n"
        try ConfinedDirectory(workspace.absolute(directory)).write(text, to: Self.file)
    }

    private func savedRecords() throws -> TunnelNameSwitch.OldRecords {
        guard let text = try workspace.files.text(path) else { return [:] }
        guard let saved = try? JSONDecoder().decode(TunnelNameSwitch.OldRecords.self, from: Data(text.utf8)) else {
            throw Failure(.invalid, "\(path) is damaged", next: "restore it from version control, or remove it")
        }
        return saved
    }
}
