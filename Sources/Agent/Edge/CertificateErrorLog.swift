import FoundationEssentials
import Hosts
import Planning
import Synchronization

/// Reads Caddy's log to find out why the certificate authority did not issue a certificate.
final class CertificateErrorLog: Sendable {
    struct Refusal: Equatable, Sendable {
        var words: String
        /// Whether the ACME challenge failed, meaning that the certificate authority could not reach a host at this
        /// name.
        var isChallengeFailure = false
    }

    private struct Line: Decodable {
        enum CodingKeys: String, CodingKey {
            case level, error
            case name = "identifier"
            case problem = "problem_type"
        }
        var level: String
        var error: String?
        var name: String?
        /// The ACME problem type. It is present on lines that report a failed challenge.
        var problem: String?

        /// Whether the line reports a real failure. A reload makes Caddy cancel and restart pending orders, which is
        /// harmless.
        var isRefusal: Bool { level == "error" && error?.contains("context canceled") == false }
    }

    private let last = Mutex<Timestamped<[String: String]>?>(nil)
    /// The message to show for a name that has no DNS record.
    private let missingRecord: String

    init(missingRecord: String) { self.missingRecord = missingRecord }

    /// Returns Caddy's latest error message for each name. Names without an error are omitted.
    func words(for names: [String]) async -> [String: String] {
        if let last = last.withLock({ $0 }), last.age < .seconds(20) { return last.value }
        let refusals = await Self.refusals(of: names, since: "-6h")
        let unresolvedNames = await Self.unresolvedNames(refusals.filter(\.value.isChallengeFailure).keys.sorted())
        var words = refusals.mapValues(\.words)
        for name in unresolvedNames { words[name] = missingRecord }
        last.withLock { $0 = Timestamped(value: words) }
        return words
    }

    /// - Parameter since: a time in the notation of `journalctl`.
    static func refusals(of names: [String], since: String) async -> [String: Refusal] {
        let options = ["-u", "caddy", "-o", "cat", "--since", since, "-n", "400", "--no-pager"]
        return read((try? await Shell.run(Command("journalctl", options, timeout: 3)))?.lines ?? [], names)
    }

    /// Extracts each name's failure from Caddy's log. A failed ACME order ends with a line such as
    /// `{"level":"error",…,"error":"[www.weather.example] Obtain: …"}`. An earlier line has the challenge's error.
    static func read(_ lines: [String], _ names: [String]) -> [String: Refusal] {
        var challenges: [String: String] = [:]
        return lines.reduce(into: [:]) { refusals, line in
            guard let line = try? JSONDecoder().decode(Line.self, from: Data(line.utf8)), line.isRefusal,
                let error = line.error
            else { return }
            if let name = line.name {
                if line.problem != nil { challenges[name] = error }
                return
            }
            for name in names where error.contains("[\(name)]") {
                let own = error.components(separatedBy: "[\(name)]").last ?? ""
                let challenge = challenges.removeValue(forKey: name)
                let words = (challenge ?? own).split(separator: " ").joined(separator: " ")
                refusals[name] = Refusal(words: words, isChallengeFailure: challenge != nil)
            }
        }
    }

    /// Returns the names that have no DNS record (`getent` exits with 2). A DNS outage can be ruled out as the cause,
    /// because this host has just reached the certificate authority.
    private static func unresolvedNames(_ names: [String]) async -> [String] {
        await withTaskGroup(of: String?.self) { group in
            for name in names.prefix(20) {
                group.addTask {
                    let answer = try? await Shell.run(Command("getent", ["ahostsv4", name], timeout: 3))
                    return answer?.status == 2 ? name : nil
                }
            }
            return await group.reduce(into: []) { if let name = $1 { $0.append(name) } }
        }
    }
}
