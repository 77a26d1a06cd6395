import Systems

extension HostReboot {
    /// In which order hosts go: first what was begun, last the Swarm's leader and before it the database's writer, so that
    /// each of them moves once.
    package static func order(_ hosts: [String], in status: EstateStatus) -> [String] {
        let begun = Set(Quorum(hosts: status.hosts).rebooting)
        let leaders = Set(status.hosts.filter { $0.swarm?.leader == true }.map(\.name))
        func turn(of host: String) -> Int {
            if begun.contains(host) { return 0 }
            return leaders.contains(host) ? 3 : status.database?.writer == host ? 2 : 1
        }
        return (0...3).flatMap { place in hosts.filter { turn(of: $0) == place } }
    }
}
