extension Ceph {
    package struct LockInfo: Decodable, Sendable { package var lockers: [Locker] }

    /// The holder of a RADOS lock, as recorded by the process that took it. The lock outlives that process.
    package struct Locker: Decodable, Sendable, Equatable, Hashable {
        /// The client name, such as `client.4393`. Each process gets a new one, so it identifies one acquisition of the
        /// lock.
        package var name: String
        package var cookie: String
        package var description: String

        package init(name: String, cookie: String, description: String) {
            self.name = name
            self.cookie = cookie
            self.description = description
        }
    }
}
