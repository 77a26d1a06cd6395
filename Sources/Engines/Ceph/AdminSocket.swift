import FoundationEssentials

extension Ceph {
    /// The socket through which a daemon or client on this host tells of itself: no monitor and no key is needed. A word
    /// ended by a zero byte goes in; the answer's length in four bytes, big end first, and the answer come out.
    package struct AdminSocket: Sendable {
        private let path: String
        private let deadline: Duration

        /// - Parameter deadline: so long a thread may be kept waiting.
        package init(_ path: String, deadline: Duration = .milliseconds(500)) {
            self.path = path
            self.deadline = deadline
        }

        /// `status` of a `ceph-fuse`; nil when nobody answers.
        package func mounted() -> Mounted? { read("status") }

        /// Of a monitor.
        package func monitor() -> Monitor? { read("mon_status") }

        /// Of a monitor.
        package func operations() -> Operations? { read("ops") }

        /// Has a monitor call an election now.
        package func callElection() { _ = ask(#"{"prefix":"quorum enter"}"#) }

        /// A monitor's counts of the whole cluster, such as `num_osd_up`.
        package func counts() -> [String: Int]? {
            ask(#"{"prefix":"perf dump","logger":"cluster","format":"json"}"#).flatMap {
                try? JSONDecoder().decode([String: [String: Int]].self, from: Data($0))["cluster"]
            }
        }

        private func read<Value: Decodable>(_ word: String) -> Value? {
            ask(#"{"prefix":"\#(word)","format":"json"}"#).flatMap {
                try? JSONDecoder().decode(Value.self, from: Data($0))
            }
        }

        func ask(_ question: String) -> [UInt8]? {
            guard let socket = LocalSocket(path, deadline: deadline) else { return nil }
            guard socket.write(Array(question.utf8) + [0]), let head = socket.read(4) else { return nil }
            return socket.read(head.reduce(0) { $0 << 8 | Int($1) })
        }
    }
}
