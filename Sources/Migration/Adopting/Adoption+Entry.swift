import Estate
import Import

extension Adoption {
    /// The migration report's entry for one application on the old server.
    package struct Entry: Sendable, Codable {
        package var name: String
        package var origin: String
        package var routes: [String]
        package var bytes: Int
        /// The application's estimated downtime during its migration, in seconds.
        package var outage: Int
        package var moves: [String]
        /// The texts of the named decisions, and the database problems that must be fixed before the move.
        package var decisions: [String]
        /// The decisions that `trivet move --accept` takes.
        package var namedDecisions: [MoveDecision]
        package var notes: [String]
        /// The reasons why the application could not be added to the estate.
        package var obstacles: [String]
        /// Whether the application runs in the estate already.
        package var hasMoved = false

        /// The application's state, as `trivet adopt` lists it.
        package var state: String {
            if hasMoved { return "moved" }
            if let obstacle = obstacles.first { return "not added: \(obstacle)" }
            let fixes = decisions.count - namedDecisions.count
            var tasks: [String] = namedDecisions.isEmpty ? [] : ["\(namedDecisions.count) to decide"]
            if fixes > 0 { tasks.append("\(fixes) for `trivet db check --fix`") }
            return tasks.isEmpty ? "ready" : tasks.joined(separator: ", ")
        }

        /// Removes secrets from the texts that do not come from the move plan, which is redacted already.
        func redacted(by known: KnownSecrets) -> Entry {
            var entry = self
            entry.origin = known.redacted(origin)
            entry.moves = moves.map(known.redacted)
            let fixes = decisions.dropFirst(namedDecisions.count)
            entry.decisions = namedDecisions.map(\.text) + fixes.map(known.redacted)
            entry.obstacles = obstacles.map(known.redacted)
            return entry
        }
    }
}

extension Adoption.Entry {
    /// The constants used to estimate an application's downtime during its migration.
    private enum Estimate {
        static let siteSeconds = 6
        static let containerSeconds = 15
        static let filesPerSecond = 1000
        static let comparedBytesPerSecond = 80 << 20
    }

    init(_ application: Application, on old: OldServer, login: String) {
        let plan = application.plan
        let sizes = plan.folders.compactMap { old.size(of: $0.path) }
        let databaseBytes = plan.databases.compactMap { old.databases.sizes[$0] }.reduce(0, +)
        name = application.name
        origin = application.origin
        routes = application.spec.routes.map(\.key.description)
        bytes = sizes.map(\.bytes).reduce(databaseBytes, +)
        outage = Self.outage(of: plan, on: old, files: sizes.map(\.files).reduce(0, +), databaseBytes: databaseBytes)
        moves = Self.moves(of: application, sizes: sizes, databaseBytes: databaseBytes)
        let fixes = old.databases.findings(of: plan.databases).filter { $0.statement != nil }.map { finding in
            "\(finding.object): \(finding.problem); run `trivet db check \(login):\(finding.database) --fix`"
        }
        namedDecisions = plan.openDecisions
        decisions = namedDecisions.map(\.text) + fixes
        notes = plan.notes ?? []
        obstacles = application.obstacles
    }

    init(moved stack: StackSpec) {
        name = stack.name
        origin = "an earlier move"
        routes = stack.routes.map(\.key.description)
        bytes = 0
        outage = 0
        moves = []
        decisions = []
        namedDecisions = []
        notes = []
        obstacles = []
        hasMoved = true
    }

    private static func outage(of plan: MovePlan, on old: OldServer, files: Int, databaseBytes: Int) -> Int {
        let isSite = plan.containers.isEmpty && plan.services.isEmpty
        let restart = isSite ? Estimate.siteSeconds : Estimate.containerSeconds
        let databaseFolders = plan.folders.filter(\.isDatabase).compactMap { old.size(of: $0.path) }
        let comparedBytes = databaseFolders.map(\.bytes).reduce(databaseBytes, +)
        return restart + files / Estimate.filesPerSecond + comparedBytes / Estimate.comparedBytesPerSecond
    }

    private static func moves(of application: Application, sizes: [OldServer.DirectorySize], databaseBytes: Int)
        -> [String]
    {
        var moves = zip(application.plan.folders, sizes).map { folder, size in
            "\(folder.path) → volume \(folder.volume): \(ByteCount.text(size.bytes)) in \(size.files) files"
        }
        moves += application.plan.databases.map { "the database \($0): \(ByteCount.text(databaseBytes))" }
        moves += application.spec.routes.map { "the route \($0.key)" }
        moves += application.plan.images.keys.sorted().map { "the image \($0)" }
        moves += application.jobs.map { "\($0.origin), as a job at `\($0.schedule)`" }
        moves += application.sites.services.filter { $0.command != nil }.map { "the background service \($0.name)" }
        return moves
    }
}
