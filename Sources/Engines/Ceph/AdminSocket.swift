import FoundationEssentials

extension Ceph {
    /// The admin socket of a Ceph daemon or client on this host. It works without a monitor or a key.
    ///
    /// A request is a NUL-terminated command. The response is prefixed with its length as four big-endian bytes.
    package struct AdminSocket: Sendable {
        private let path: String
        private let deadline: Duration

        /// - Parameter deadline: the longest time that a request may block the calling thread.
        package init(_ path: String, deadline: Duration = .milliseconds(500)) {
            self.path = path
            self.deadline = deadline
        }

        /// Returns the status of a `ceph-fuse` client, or nil if it does not respond.
        package func mounted() -> Mounted? { read("status") }

        /// Returns the status of a Ceph monitor, or nil if it does not respond.
        package func monitor() -> Monitor? { read("mon_status") }

        /// Returns the operations that a Ceph monitor is processing, or nil if it does not respond.
        package func operations() -> Operations? { read("ops") }

        /// Makes a Ceph monitor call an election now.
        package func callElection() { _ = ask(#"{"prefix":"quorum enter"}"#) }

        /// Returns a Ceph monitor's cluster-wide counters, such as `num_osd_up`.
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
