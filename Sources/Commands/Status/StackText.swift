import Estate
import FoundationEssentials
import Operations
import Planning
import Platform
import Systems

/// Formats the text output of `trivet status STACK`.
enum StackText {
    private static let releaseLimit = 5

    /// - Parameter isEstateWell: whether the estate as a whole is healthy.
    static func render(_ stack: StackSummary, isEstateWell: Bool) -> String {
        let state: String = stack.problems.isEmpty ? Paint.green(stack.state) : Paint.red("not healthy")
        var head: [String] = ["\(stack.name): \(state)"]
        head += stack.problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        let next: String = stack.problems == stack.backupProblems ? "trivet backup" : "trivet logs \(stack.name)"
        if !stack.problems.isEmpty { head.append("  next: \(next)") }
        if !isEstateWell { head.append("  \(Paint.yellow("!")) The estate has problems, which `trivet status` lists.") }
        let volumes: [[String]]? = stack.volumes?.map { [$0.name, size($0.size)] }
        let databases: [[String]]? = stack.databases?.map { [$0.name, $0.engine, size($0.size)] }
        let jobs: [[String]]? = stack.jobs?.map { cells(of: $0) }
        let backups: [[String]]? = stack.backups?.map { cells(of: $0) }
        let routes: String? = stack.routes.isEmpty ? nil : Listing.table(stack.routes)
        let sections: [String?] = [
            head.joined(separator: "\n"), usage(of: stack), services(of: stack), routes,
            table("Volume", ["VOLUME", "SIZE"], volumes), table("Database", ["DATABASE", "ENGINE", "SIZE"], databases),
            table("Job", ["JOB", "SCHEDULE", "NEXT RUN", "LAST RUN"], jobs),
            table("Backup", ["BACKUP", "LAST", "RESTORE TEST", "NOTE"], backups), releases(of: stack),
        ]
        return sections.compactMap { $0 }.joined(separator: "\n\n")
    }

    private static func usage(of stack: StackSummary) -> String {
        let total: StackSummary.Usage = stack.usage
        let line: String =
            "Memory: \(size(total.memory))   CPU: \(percent(total.processor))   Disk: \(size(total.disk))"
        return stack.spareMemory.map { "\(line)\nEstate: \($0.sentence)" } ?? line
    }

    private static func services(of stack: StackSummary) -> String {
        let rows: [[String]] = stack.services.map { (service: ServiceStatus) -> [String] in
            let usage: StackSummary.Usage? = stack.serviceUsage[service.name]
            var row: [String] = service.cells
            row.insert(contentsOf: [percent(usage?.processor), size(usage?.memory)], at: 2)
            return row
        }
        var columns: [String] = ServiceStatus.columns
        columns.insert(contentsOf: ["CPU", "MEMORY"], at: 2)
        return table("Service", columns, rows) ?? ""
    }

    private static func releases(of stack: StackSummary) -> String? {
        guard let all = stack.releases else { return unavailable("Release") }
        guard !all.isEmpty else { return nil }
        let shown: [ReleaseSummary] = Array(all.prefix(releaseLimit))
        let rest: String = all.count > shown.count ? "\n`trivet rollback \(stack.name) --list` shows older ones." : ""
        return Listing.table(shown) + rest
    }

    private static func cells(of job: JobStatus) -> [String] {
        let last: String? = job.runs.first.map { "\(LocalTime.text($0.start)), \($0.state.rawValue)" }
        return [job.name, job.at, LocalTime.text(job.next), last ?? "never"]
    }

    private static func cells(of backup: StackSummary.Backup) -> [String] {
        let saved: String = backup.saved.map { LocalTime.text($0) } ?? "never"
        let tested: String = backup.tested.map { LocalTime.text($0) } ?? "-"
        let note: String = backup.isScheduled ? backup.problem ?? "" : "no backup is scheduled"
        return [backup.item.rawValue, saved, tested, note]
    }

    /// Returns nil for an empty list, and a sentence for one that no agent has reported.
    private static func table(_ topic: String, _ columns: [String], _ rows: [[String]]?) -> String? {
        guard let rows else { return unavailable(topic) }
        let body: [[String]] = rows.map { row in row.map { Terminal.visible($0) } }
        return body.isEmpty ? nil : Listing.table([columns] + body)
    }

    private static func unavailable(_ topic: String) -> String { "\(topic) information is unavailable right now." }

    private static func size(_ bytes: Int?) -> String { bytes.map { ByteCount.text($0) } ?? "-" }

    private static func percent(_ share: Double?) -> String { share.map { "\(($0 * 1000).rounded() / 10) %" } ?? "-" }
}
