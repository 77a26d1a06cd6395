import Platform

/// A part of the agent that has fields of its own in the host's status.
protocol StatusContributor {
    func contribute(to status: inout HostStatus)
}
