import FoundationEssentials
import Hosts
import Planning
import Synchronization

/// Why an authority gave no certificate, from Caddy's log.
final class CertificateRefusals: Sendable {
    struct Refusal: Equatable, Sendable {
        var words: String
        /// The authority looked for the host behind the name, and did not find it.
        var isOfChallenge = false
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
        /// Of the authority, where it says what it did not find.
        var problem: String?

        /// Caddy that gets other routes gives up what it was ordering, and orders it again.
        var isRefusal: Bool { level == "error" && error?.contains("context canceled") == false }
    }

    private let last = Mutex<Timestamped<[String: String]>?>(nil)
    /// What a name needs that the DNS does not know.
    private let missingRecord: String

    init(missingRecord: String) { self.missingRecord = missingRecord }

    /// The newest words by name; a name that Caddy has not complained of is absent.
    func words(for names: [String]) async -> [String: String] {
        if let last = last.withLock({ $0 }), last.age < .seconds(20) { return last.value }
        let command = Command(
            "journalctl",
            ["-u", "caddy", "-o", "cat", "--since", "-6h", "-n", "400", "--no-pager"],
            timeout: 3
        )
        let refusals = Self.read((try? await Shell.run(command))?.lines ?? [], names)
        let nowhere = await Self.nowhere(refusals.filter(\.value.isOfChallenge).keys.sorted())
        var words = refusals.mapValues(\.words)
        for name in nowhere { words[name] = missingRecord }
        last.withLock { $0 = Timestamped(value: words) }
        return words
    }

    /// `{"level":"error",…,"error":"[www.weather.example] Obtain: …"}` ends an order. What the authority did not find stands before it.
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
                refusals[name] = Refusal(words: words, isOfChallenge: challenge != nil)
            }
        }
    }

    /// Those that lead to no address. The DNS answers: by it this host found the authority. `getent` ends with 2 for what it does not find.
    private static func nowhere(_ names: [String]) async -> [String] {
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
