import FoundationEssentials
package import Planning

/// A host's part of Ceph, and what the monitors told that host meanwhile.
package struct CephObservation: Sendable, Codable {
    package struct Question: Sendable, Codable {
        package var disks: [String]
        /// Run where the host has a monitor.
        package var speech: Command?
    }

    package var host: HostCeph
    private var heard: CommandResult?

    /// Nil without a quorum, and where nobody was asked.
    var answers: [CephAnswer]? { heard.flatMap(CephSpeaker.answers) }

    package init(host: HostCeph, heard: CommandResult?) {
        self.host = host
        self.heard = heard
    }

    package init(disks: [String], asking orders: [CephOrder] = [], on host: String, of hosts: any HostAccess)
        async throws
    {
        var question = Question(disks: disks, speech: orders.isEmpty ? nil : CephSpeaker.command(orders))
        question.speech?.timeout = 30
        let body = String(decoding: try JSONEncoder().encode(question), as: UTF8.self)
        let answer = try await hosts.agent(AgentRequest("GET", "", body: body, to: .ceph), on: host, within: 40)
        self = try JSONDecoder().decode(Self.self, from: Data(answer.utf8))
    }
}
