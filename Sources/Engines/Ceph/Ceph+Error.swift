extension Ceph {
    /// An error from a `ceph` or `rados` command.
    package struct Failure: Error, Sendable, Equatable {
        package enum Code: Sendable, Equatable {
            /// The monitors have no quorum, or a daemon is down. The command may have taken effect, or may still do so.
            case timedOut
            case notFound
            /// Another client holds the resource, such as a lock.
            case busy
            /// The Ceph user lacks permission for the command.
            case denied
            case refused
            case undecodable
        }

        package var code: Code
        /// The command that failed, such as `ceph osd blocklist ls`.
        package var operation: String
        /// The error message that Ceph printed.
        package var message: String

        /// Classifies a failed command. `ceph` exits with the errno value, while `rados` exits with 1 and prints it.
        static func refused(_ result: Output, operation: String) -> Failure {
            let words = Self.words(result.errors)
            let code: Code =
                switch result.status {
                case 2: .notFound
                case 13: .denied
                case 16: .busy
                case 110: .timedOut
                default: Self.code(words)
                }
            return Failure(code: code, operation: operation, message: words)
        }

        private static func code(_ words: String) -> Code {
            let marks: [(Code, [String])] = [
                (.timedOut, ["timed out", "(110)"]), (.notFound, ["(2)", "ENOENT"]), (.busy, ["(16)", "EBUSY"]),
                (.denied, ["(1)", "(13)", "EPERM", "EACCES"]),
            ]
            return marks.first { $0.1.contains { words.contains($0) } }?.0 ?? .refused
        }

        /// Extracts the error message from standard error by dropping log lines, which start with a timestamp.
        private static func words(_ errors: String) -> String {
            errors.split(separator: "\n").filter { !($0.first?.isNumber ?? false) }.joined(separator: "\n")
        }
    }
}

extension Ceph.Failure: CustomStringConvertible {
    package var description: String {
        switch code {
        case .timedOut: "Ceph did not respond to `\(operation)` in time"
        default: message.isEmpty ? "`\(operation)` failed" : message
        }
    }
}
