extension Docker {
    /// An error from a call to Docker's API.
    package struct Failure: Error, Sendable, Equatable {
        package enum Code: Sendable, Equatable {
            /// Docker is not listening on its socket.
            case unreachable
            case timedOut
            case notFound
            case conflict
            /// The object has changed since it was read: read it again and repeat.
            case outOfSequence
            /// The request needs a Swarm manager that has a quorum.
            case notManager
            case refused(Int)
            case undecodable
        }

        package var code: Code
        /// The failed request, such as `GET /services`.
        package var operation: String
        /// Docker's error message.
        package var message: String

        package init(code: Code, operation: String, message: String) {
            self.code = code
            self.operation = operation
            self.message = message
        }

        /// Classifies an error response by its HTTP status. An "out of sequence" error can only be recognised by its
        /// text.
        package static func refused(status: Int, operation: String, message: String) -> Failure {
            let code: Code =
                switch status {
                case _ where message.contains("out of sequence"): .outOfSequence
                case 404: .notFound
                case 409: .conflict
                case 406, 503: .notManager
                default: .refused(status)
                }
            return Failure(code: code, operation: operation, message: message)
        }
    }
}

extension Docker.Failure: CustomStringConvertible {
    package var description: String {
        switch code {
        case .unreachable: "Docker cannot be reached: \(message)"
        case .timedOut: "Docker did not respond to \(operation) in time"
        default: message
        }
    }
}
