extension Docker {
    /// A gRPC call to a manager of the Swarm. This is not a public interface of Docker.
    package struct SwarmKitCall: Sendable, Equatable {
        /// The values of `MessageType` in etcd's Raft.
        package enum RaftMessage: UInt64, Sendable {
            /// A message that Raft ignores. Sending it tests whether Docker would accept `timeoutNow`.
            case unreachable = 10
            /// The receiver starts an election at once.
            case timeoutNow = 14
        }

        /// Field numbers of SwarmKit's and Raft's messages.
        private enum Field {
            static let raftMessage: UInt64 = 1
            static let messageType: UInt64 = 1
            static let receiver: UInt64 = 2
            static let sender: UInt64 = 3
            static let listedNode: UInt64 = 1
            static let managerStatus: UInt64 = 6
            static let raftID: UInt64 = 1
            static let managerAddress: UInt64 = 2
        }

        /// A gRPC frame starts with a byte for compression and a big-endian length of four bytes.
        private static let frameHeader = 5

        package let method: String
        package let body: [UInt8]

        private init(_ method: String, _ message: Protobuf) {
            let bytes = message.encoded
            let length = stride(from: 24, through: 0, by: -8).map { UInt8(truncatingIfNeeded: bytes.count >> $0) }
            self.method = "docker.swarmkit.v1.\(method)"
            body = [0] + length + bytes
        }

        package static let listNodes = SwarmKitCall("Control/ListNodes", Protobuf([:]))

        /// Builds a call that delivers a Raft message to a manager, with that same manager as the sender.
        package static func send(_ type: RaftMessage, to raftID: UInt64) -> SwarmKitCall {
            let message = Protobuf([
                Field.messageType: .number(type.rawValue), Field.receiver: .number(raftID),
                Field.sender: .number(raftID),
            ])
            return SwarmKitCall("Raft/ProcessRaftMessage", Protobuf([Field.raftMessage: .bytes(message.encoded)]))
        }

        /// Finds a manager's Raft ID in the response to ``listNodes``.
        ///
        /// - Parameter address: the manager's address, including the port.
        package static func raftID(of address: String, in response: [UInt8]) -> UInt64? {
            let nodes = Protobuf(decoding: Array(response.dropFirst(frameHeader)))?.messages(Field.listedNode) ?? []
            let managers = nodes.flatMap { $0.messages(Field.managerStatus) }
            let manager = managers.last { $0[Field.managerAddress] == .bytes(Array(address.utf8)) }
            guard case .number(let id) = manager?[Field.raftID] else { return nil }
            return id
        }
    }
}
