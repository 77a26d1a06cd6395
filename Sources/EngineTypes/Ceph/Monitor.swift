extension Ceph {
    /// What a monitor says of itself.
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

    /// What a daemon is still working on.
    package struct Operations: Decodable, Sendable, Equatable {
        package struct Operation: Decodable, Sendable, Equatable {
            package var description: String
            /// Seconds.
            package var age: Double
        }
        package var ops: [Operation]
    }
}
