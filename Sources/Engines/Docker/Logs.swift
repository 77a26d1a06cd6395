import AsyncHTTPClient
import NIOCore

extension Docker {
    package struct LogOptions: Sendable, Equatable {
        package var follow: Bool
        /// The number of lines to return from the end of the log, or nil for all.
        package var tail: Int?
        /// The start time as a Unix timestamp, optionally with a fraction. Only Docker's CLI understands other formats.
        package var since: String?
        /// Whether the container has a TTY, in which case Docker does not separate stdout from stderr.
        package var hasTerminal: Bool

        package init(follow: Bool = false, tail: Int? = nil, since: String? = nil, hasTerminal: Bool = false) {
            self.follow = follow
            self.tail = tail
            self.since = since
            self.hasTerminal = hasTerminal
        }

        var query: [(String, String)] {
            var query = [("stdout", "true"), ("stderr", "true"), ("timestamps", "true")]
            query.append(("follow", follow ? "true" : "false"))
            query.append(("tail", tail.map(String.init) ?? "all"))
            if let since { query.append(("since", since)) }
            return query
        }
    }

    package struct LogLine: Sendable, Equatable {
        package var isError: Bool
        /// The timestamp in RFC 3339 format, with nanoseconds.
        package var time: String
        package var text: String
        /// The ID of the Swarm task that wrote the line. It is set only in service logs.
        package var task: String?
        package var node: String?

        /// Parses a line of the form `TIME KEY=VALUE,KEY=VALUE text`. The second field is present only if `hasDetails`.
        static func parse(_ text: String, isError: Bool, hasDetails: Bool) -> LogLine {
            var rest = Substring(text)
            while rest.last?.isNewline == true { rest.removeLast() }
            // Docker's own messages, such as about an unreachable node, have no timestamp.
            guard rest.first?.isNumber == true else { return LogLine(isError: isError, time: "", text: String(rest)) }
            let time = word(&rest)
            guard hasDetails else { return LogLine(isError: isError, time: time, text: String(rest)) }
            var details: [Substring: Substring] = [:]
            for pair in word(&rest).split(separator: ",") {
                let parts = pair.split(separator: "=", maxSplits: 1)
                if parts.count == 2 { details[parts[0]] = parts[1] }
            }
            return LogLine(
                isError: isError,
                time: time,
                text: String(rest),
                task: details["com.docker.swarm.task.id"].map(String.init),
                node: details["com.docker.swarm.node.id"].map(String.init)
            )
        }

        private static func word(_ rest: inout Substring) -> String {
            let word = rest.prefix { $0 != " " }
            rest = rest.dropFirst(word.count + 1)
            return String(word)
        }
    }

    /// A stream of log lines. It ends at the end of the log or, with `follow`, when the container stops.
    package struct Logs: AsyncSequence, Sendable {
        package typealias Element = LogLine
        let body: HTTPClientResponse.Body
        let options: LogOptions
        let hasDetails: Bool

        package func makeAsyncIterator() -> Iterator {
            Iterator(
                body: body.makeAsyncIterator(),
                frames: LogFrames(isMultiplexed: !options.hasTerminal),
                hasDetails: hasDetails
            )
        }

        package struct Iterator: AsyncIteratorProtocol {
            var body: HTTPClientResponse.Body.AsyncIterator
            var frames: LogFrames
            let hasDetails: Bool

            package mutating func next() async throws -> LogLine? {
                while true {
                    if let frame = frames.next() { return line(frame) }
                    guard let chunk = try await body.next(isolation: #isolation) else { return frames.rest().map(line) }
                    frames.feed(chunk)
                }
            }

            private func line(_ frame: LogFrames.Frame) -> LogLine {
                .parse(String(buffer: frame.bytes), isError: frame.isError, hasDetails: hasDetails)
            }
        }
    }
}
