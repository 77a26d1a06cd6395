extension Ceph {
    /// The status that one Ceph monitor reports.
    package struct Monitor: Decodable, Sendable, Equatable {
        package struct Map: Decodable, Sendable, Equatable {
            package struct Member: Decodable, Sendable, Equatable {
                package var rank: Int
                package var name: String?
            }
            package var mons: [Member]
        }
        package var quorum: [Int]
        package var monmap: Map

        package var isWhole: Bool { quorum.count == monmap.mons.count }
    }

    /// The operations that a Ceph daemon has in flight.
    package struct Operations: Decodable, Sendable, Equatable {
        package struct Operation: Decodable, Sendable, Equatable {
            package var description: String
            /// The operation's age in seconds.
            package var age: Double
        }
        package var ops: [Operation]
    }
}
