import AgentAPI
import FoundationEssentials
import Platform
import Systems
import Timeouts

/// Reports on one database engine, without asking Docker and Ceph.
extension StatusReader {
    func host(only subject: StatusSubject) async -> HostStatus {
        var status = HostStatus(name: settings.host, address: settings.address, answered: true)
        switch subject {
        case .mariadb:
            status.database = await database.state()
            status.router = await writer.report
        case .postgres:
            for case let part as PostgresPart in parts {
                _ = await part.health(within: Self.checkTimeout, of: settings.host)
                part.contribute(to: &status)
            }
        }
        return status
    }

    func estate(only subject: StatusSubject) async -> EstateStatus {
        async let own: HostStatus = host(only: subject)
        let others: [HostStatus] = await peerStatuses(StatusAPI.host.query(StatusSubject.parameter, subject.rawValue))
        let hosts: [HostStatus] = await ([own] + others).sorted { $0.name < $1.name }
        var status = EstateStatus(
            estate: settings.estate,
            at: TaskClock.date,
            hosts: hosts,
            services: [],
            routes: [],
            database: subject == .mariadb ? await databaseStatus(of: hosts) : nil
        )
        // The Swarm's quorum is unknown here, and says nothing about the databases.
        status.isPartial = hosts.count > 1 && hosts.count(where: \.answered) * 2 <= hosts.count
        return status
    }
}
