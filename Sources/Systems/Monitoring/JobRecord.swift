import Escaping
import Estate
import Planning

/// A job that says when it starts and how it ended, as agents are told of it.
package struct HeartbeatWatch: Sendable, Equatable, Codable {
    package var name: String
    /// Seconds within which the next success must come.
    package var within: Int
    /// Seconds that it may take.
    package var runs: Int?
    /// The last part of the address that the job calls: who knows it may speak for the job.
    package var secret: String
    /// One of `jobs:`, for which the agents report.
    package var isOwn: Bool?

    package init(name: String, within: Int, runs: Int? = nil, secret: String) {
        self.name = name
        self.within = within
        self.runs = runs
        self.secret = secret
    }

    /// The file for agents, in which the secrets alone are secret.
    static func text(in design: Design) -> SealedText {
        let jobs = design.estate.jobs.map {
            Watch(name: Job.watch($0.name), check: .heartbeat(within: $0.patience, runs: nil))
        }
        let watches = ((design.estate.monitoring?.watches ?? []) + jobs).compactMap { watch -> [SealedText.Part]? in
            guard case .heartbeat(let within, let runs) = watch.check else { return nil }
            let secret = Digest.sha256("\(design.certificates.console.reveal())/heartbeat/\(watch.name)").prefix(24)
            let limit = runs.map { ", \"runs\": \($0)" } ?? (jobs.contains(watch) ? ", \"isOwn\": true" : "")
            return [
                .text(
                    "  { \"name\": \(Quote.json(watch.name)), \"within\": \(within)\(limit), \"secret\": "
                ),
                .secret(name: "of \(watch.name)", Secret(Quote.json(String(secret)))), .text(" }"),
            ]
        }
        return SealedText(parts: [.text("[\n")] + watches.joined(separator: [.text(",\n")]) + [.text("\n]\n")])
    }
}

/// What a job has said. Two hosts that heard different things agree by taking the newest of each.
package struct JobRecord: Sendable, Equatable, Codable {
    /// The last part of the address: nothing for a success, else `start`, `fail` or an exit code.
    package enum Report: Sendable, Equatable {
        case started, succeeded
        case failed(code: Int?)

        package init?(_ word: String?) {
            switch word {
            case nil, "0": self = .succeeded
            case "start": self = .started
            case "fail": self = .failed(code: nil)
            case let word?:
                guard let code = Int(word), (1...255).contains(code) else { return nil }
                self = .failed(code: code)
            }
        }
    }

    /// Seconds since 1970, as all times here: since when anybody waits for it.
    package var since: Int
    package var started: Int?
    package var succeeded: Int?
    package var failed: Int?
    package var code: Int?

    package init(since: Int) { self.since = since }

    package mutating func take(_ report: Report, at now: Int) {
        switch report {
        case .started: started = now
        case .succeeded: succeeded = now
        case .failed(let code):
            failed = now
            self.code = code
        }
    }

    package mutating func merge(_ other: JobRecord) {
        since = min(since, other.since)
        started = [started, other.started].compactMap(\.self).max()
        succeeded = [succeeded, other.succeeded].compactMap(\.self).max()
        if (other.failed ?? 0) > (failed ?? 0) {
            failed = other.failed
            code = other.code
        }
    }

    /// What is wrong, after the job's name; the same words for as long as it is. Nil while all is well.
    package func problem(of watch: HeartbeatWatch, now: Int) -> String? {
        let success = succeeded ?? 0
        if let failed, failed > success { return "failed" + (code.map { " with exit code \($0)" } ?? "") }
        if let runs = watch.runs, let started, started > success, now - started > runs {
            return "has been running for more than \(Periods.text(runs))"
        }
        return now - (succeeded ?? since) > watch.within ? "has not succeeded for \(Periods.text(watch.within))" : nil
    }
}
