internal import Escaping
internal import Estate

/// A line of a crontab.
struct CronLine: Equatable {
    var text: String
    var user: String
    var command: String
    /// In the words of `jobs:`; nil where they have none for it.
    var schedule: String?

    static func all(of old: OldServer) -> [CronLine] {
        (old.found["cron"] ?? [:]).keys.sorted().flatMap { file in
            old.lines("cron", file).compactMap {
                CronLine($0, user: file.hasBytePrefix("/etc/") ? nil : file.splitBytes(at: "/").last)
            }
        }.filter { !$0.command.contains("run-parts") }
    }

    /// - Parameter user: nil where the line names one.
    init?(_ line: String, user: String?) {
        guard let first = line.first(where: { !$0.isWhitespace }), first.isNumber || "*@".contains(first) else {
            return nil
        }
        let count = (first == "@" ? 1 : 5) + (user == nil ? 1 : 0)
        let words = line.split(maxSplits: count, whereSeparator: \.isWhitespace).map(String.init)
        guard words.count > count else { return nil }
        (text, self.user, command) = (
            line, user ?? words[count - 1],
            String(words[count].drop(while: \.isWhitespace)).replacingBytes("\\%", with: "%")
        )
        schedule =
            first == "@"
            ? ["@hourly": "hourly", "@daily": "daily 00:00", "@weekly": "sunday 00:00"][words[0]] : Self.schedule(words)
    }

    private static func schedule(_ words: [String]) -> String? {
        let step = { (word: String) in word == "*" ? 1 : word.hasBytePrefix("*/") ? UInt8(word.dropFirst(2)) : nil }
        let days = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]
        guard words[2] == "*", words[3] == "*" else { return nil }
        if let minute = UInt8(words[0]), let hour = UInt8(words[1]) {
            let day =
                words[4] == "*"
                ? "daily"
                : UInt8(words[4]).map { days[Int($0 % 7)] } ?? days.first { $0.prefix(3) == words[4].lowercased() }
            return day.map { "\($0) \(DaySpan.time(Int(hour) * 60 + Int(minute)))" }
        }
        guard words[4] == "*" else { return nil }
        if UInt8(words[0]) != nil { return step(words[1]).map { "every \($0)h" } }
        return words[1] == "*" ? step(words[0]).map { "every \($0)m" } : nil
    }
}
