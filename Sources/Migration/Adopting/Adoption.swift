import Escaping
package import Estate
import FoundationEssentials
import Import

/// Computes the files and secrets that import an old server's applications into an estate, without writing them.
/// Applications that cannot be migrated appear only in the report.
package struct Adoption: Sendable {
    package private(set) var estateText: String
    /// The files to write, by their paths in the estate.
    package private(set) var contents: [String: [UInt8]] = [:]
    package private(set) var secrets: [String: Secret] = [:]
    package private(set) var entries: [Entry] = []
    private(set) var rest: [String] = []
    let login: String
    private let databases: OldDatabases

    package init(
        _ old: OldServer,
        login: String,
        estate: Estate,
        text: String,
        source: FileSource,
        secrets known: [String: Secret]
    ) {
        estateText = text
        self.login = login
        databases = old.databases
        let moved = MovedApplication.all(of: old, in: estate, files: source)
        var all = Application.all(of: old, in: estate, login: login, movedNames: moved.map(\.stack.name))
        all.removeAll { found in moved.contains { $0.hasLeft(found) } }
        Application.assignGrantedDatabases(of: databases, to: &all)
        let search = KnownSecrets(all, of: old, besides: known)
        let unclaimed = Self.unclaimedDatabases(of: old, besides: all, and: moved)
        for var application in all {
            application.spec.from = login
            application.planDatabases(of: databases)
            application.accountForOtherWriters(on: old, in: estate)
            application.writeSiteFiles()
            Self.noteProblems(of: &application, among: all, in: estate)
            application.decideOnUnclaimedDatabases(unclaimed, login: login)
            application.finishDecisions(hiding: search)
            if estate.stack(named: application.name) != nil {
                application.note("the stack is from an earlier run, so its files and moving.json were not updated")
            } else if application.obstacles.isEmpty {
                application.obstacles = add(application, to: estate, source, known, search)
            }
            entries.append(Entry(application, on: old, login: login).redacted(by: search))
        }
        entries += moved.map { Entry(moved: $0.stack) }
        rest = remains(of: old, besides: all, and: moved).map(search.redacted)
    }

    private static func noteProblems(of application: inout Application, among all: [Application], in estate: Estate) {
        let others = all.filter { other in other.name != application.name && other.obstacles.isEmpty }
        application.obstacles += others.compactMap { sharingProblem(application, $0) }
        application.obstacles += application.plan.faults
        // The move itself switches the names that the estate's tunnel serves.
        let needsDNS = application.spec.routes.contains { estate.edge.cloudflare?.zone(of: $0.hostName) == nil }
        if application.plan.web.isEmpty, needsDNS {
            application.decide(
                "dns",
                "the old server has no Apache or nginx site that can forward requests: "
                    + "update the DNS records right after the move"
            )
        }
    }

    /// Returns an error message if two applications that cannot form one stack share files or a database. The one
    /// that stays behind would keep writing to the old copy.
    private static func sharingProblem(_ one: Application, _ other: Application) -> String? {
        guard let shared = one.dataShared(with: other) else { return nil }
        let next =
            one.isSite || other.isSite
            ? "Stop or disable one of them on the old server, adopt again, and add it to the other's stack by hand"
            : "Put both into one Compose project on the old server, and adopt again"
        return "the application shares \(shared) with \(other.name), so they must move as one stack. \(next)"
    }

    /// Adds an application's stack, files and secrets to the result.
    ///
    /// - Returns: the error messages. If there are any, nothing is added.
    private mutating func add(
        _ application: Application,
        to estate: Estate,
        _ source: FileSource,
        _ known: [String: Secret],
        _ search: KnownSecrets
    ) -> [String] {
        var application = application
        let databases = application.databaseEntries(of: self.databases)
        application.extract(search, in: estate)
        guard let text = estateText(with: application, databases: databases) else {
            return [
                "the estate file already has a database, user or job with this name, or cannot be edited automatically"
            ]
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted, .withoutEscapingSlashes]
        application.files[MovePlan.file] = (try? encoder.encode(application.plan)).map {
            String(decoding: $0, as: UTF8.self) + "\n"
        }
        var leaking = application.filesByEstatePath.filter { !search.matches(inBytes: $0.value).isEmpty }.keys.sorted()
        if search.matches(in: text).count > search.matches(in: estateText).count { leaking.append("the estate file") }
        guard leaking.isEmpty else {
            return leaking.map { "\($0) would hold a password in plain text; write its stack by hand" }
        }
        let conflictingFiles = application.filesByEstatePath.filter { path, content in
            ((try? source.read(path)) ?? content) != content
        }
        let conflictingSecrets = application.secrets.filter { name, value in (known[name] ?? value) != value }
        let taken = conflictingFiles.map(\.key) + conflictingSecrets.map { "the secret \($0.key)" }
        let contents = contents.merging(application.filesByEstatePath) { _, new in new }
        let secrets = secrets.merging(application.secrets) { _, new in new }
        let values = known.merging(secrets) { _, new in new }
        let faults = EstateCheck.check(
            estateText: text,
            file: "trivet.yaml",
            files: source.below(contents: contents),
            secretNames: Set(values.keys),
            values: values
        ).faults
        if faults.isEmpty, taken.isEmpty {
            estateText = text
            self.contents = contents
            self.secrets = secrets
        }
        return taken.sorted().map { "\($0) already exists with different content, and is not overwritten" }
            + faults.map { fault in "\(fault.path): \(fault.problem); \(fault.remedy)" }
    }

    /// Returns the estate file with the application's stack, database and jobs added.
    private func estateText(with application: Application, databases: [(path: [String], value: YAMLValue)]) -> String? {
        var text = EstateText.adding(application.spec, to: estateText)
        text = text.flatMap { EstateText.adding(redirects: application.redirects, to: $0) }
        for entry in databases { text = text.flatMap { EstateText.adding(entry.value, at: entry.path, to: $0) } }
        for (index, job) in application.jobs.enumerated() {
            text = text.flatMap {
                EstateText.adding(
                    job.entry(in: application.name),
                    at: ["jobs", "\(application.name)-\(index + 1)"],
                    to: $0
                )
            }
        }
        return text
    }
}
