import AsyncHTTPClient
import NIOCore

extension Docker {
    package struct LogOptions: Sendable, Equatable {
        package var follow: Bool
        /// The number of lines to return from the end of the log, or nil for all.
        package var tail: Int?
        /// Whether the container has a TTY, in which case Docker does not separate stdout from stderr.
        package var hasTerminal: Bool

        package init(follow: Bool = false, tail: Int? = nil, hasTerminal: Bool = false) {
            self.follow = follow
            self.tail = tail
            self.hasTerminal = hasTerminal
        }

        var query: [(String, String)] {
            var query = [("stdout", "true"), ("stderr", "true"), ("timestamps", "true")]
            query.append(("follow", follow ? "true" : "false"))
            query.append(("tail", tail.map(String.init) ?? "all"))
            return query
        }
    }

    package struct LogLine: Sendable, Equatable {
        package var isError: Bool
        /// The timestamp in RFC 3339 format, with nanoseconds.
        package var time: String
        package var text: String
        /// The number of entries in which Docker stores the line. Its option `tail` counts these.
        package var parts = 1

        /// Parses a line of the form `TIME text`.
        static func parse(_ frame: LogFrames.Frame) -> LogLine {
            let bytes: ByteBufferView = frame.bytes.readableBytesView
            let start: Int = bytes.startIndex
            var end: Int = bytes.endIndex
            while end > start, bytes[end - 1] == 0x0a || bytes[end - 1] == 0x0d { end -= 1 }
            let line: ByteBufferView = bytes[start..<end]
            // Docker's own messages, such as about a damaged log file, have no timestamp.
            guard let first = line.first, first >= 0x30, first <= 0x39 else {
                return LogLine(isError: frame.isError, time: "", text: String(decoding: line, as: UTF8.self))
            }
            let space: Int = line.firstIndex(of: 0x20) ?? end
            let textStart: Int = Swift.min(space + 1, end)
            let time = String(decoding: bytes[start..<space], as: UTF8.self)
            guard end - textStart > LogFrames.partSize else {
                let text = String(decoding: bytes[textStart..<end], as: UTF8.self)
                return LogLine(isError: frame.isError, time: time, text: text)
            }
            let (text, parts) = join(Array(bytes[textStart..<end]), dropping: Array(bytes[start..<textStart]))
            return LogLine(isError: frame.isError, time: time, text: text, parts: parts)
        }

        /// Removes the timestamps between the parts before decoding, because a part may end inside a character.
        private static func join(_ bytes: [UInt8], dropping stamp: [UInt8]) -> (text: String, parts: Int) {
            var (joined, parts, index): ([UInt8], Int, Int) = ([], 1, 0)
            joined.reserveCapacity(bytes.count)
            while index < bytes.count {
                if bytes[index] == stamp[0], bytes[index...].starts(with: stamp) {
                    index += stamp.count
                    parts += 1
                } else {
                    joined.append(bytes[index])
                    index += 1
                }
            }
            return (String(decoding: joined, as: UTF8.self), parts)
        }
    }

    /// A stream of log lines. It ends at the end of the log or, with `follow`, when the container stops.
    package struct Logs: AsyncSequence, Sendable {
        package typealias Element = LogLine
        let body: HTTPClientResponse.Body
        let options: LogOptions

        package func makeAsyncIterator() -> Iterator {
            Iterator(body: body.makeAsyncIterator(), frames: LogFrames(isMultiplexed: !options.hasTerminal))
        }

        package struct Iterator: AsyncIteratorProtocol {
            var body: HTTPClientResponse.Body.AsyncIterator
            var frames: LogFrames

            package mutating func next() async throws -> LogLine? {
                while true {
                    if let frame = frames.next() { return line(frame) }
                    guard let chunk = try await body.next(isolation: #isolation) else { return frames.rest().map(line) }
                    frames.feed(chunk)
                }
            }

            private func line(_ frame: LogFrames.Frame) -> LogLine {
                LogLine.parse(frame)
            }
        }
    }
}
