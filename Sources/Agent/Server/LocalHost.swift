import Systems

/// The probes through which the agent inspects its own host, apart from commands and HTTP requests.
struct LocalHost: Sendable {
    var volumes: any VolumeHostProbe
    var cephMount: any MountProbe
    var cephMonitor: any CephMonitorProbe
    var databaseMember: any MemberProbe
    var postgresMember: any PostgresMemberProbe = LocalPostgresMember()
}

extension LocalHost {
    /// Creates the probes of the machine on which the agent runs.
    init(name: String) {
        self.init(
            volumes: HostProcesses(),
            cephMount: HostMountProbe(root: VolumeConfig.root),
            cephMonitor: CephMonitorSocket(host: name),
            databaseMember: LocalMemberProbe()
        )
    }
}
