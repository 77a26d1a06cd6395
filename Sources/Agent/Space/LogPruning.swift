import Estate
import Hosts
import Planning
import Systems

/// Prunes the systemd journal, which is the only log that Trivet's engines write.
enum LogPruning {
    static let command = Command("journalctl", ["--vacuum-time=7d", "--vacuum-size=200M"], timeout: 60)

    /// Prunes the journal and returns the number of bytes freed.
    static func run() async throws -> Int {
        let result = try await Shell.run(command)
        return freed(result.errors + result.output)
    }

    /// Adds up the freed bytes in journalctl's output, which has one line per directory, such as `Vacuuming done, freed
    /// 16.0M of archived journals from /var/log/journal/….`
    static func freed(_ words: String) -> Int {
        words.split(whereSeparator: \.isNewline).reduce(0) { sum, line in
            let words = line.split(whereSeparator: { $0 == " " || $0 == "," })
            guard line.contains("Vacuuming done"), let index = words.firstIndex(of: "freed"), index + 1 < words.count
            else { return sum }
            return sum + (ByteCount.parse(String(words[index + 1])) ?? 0)
        }
    }
}
