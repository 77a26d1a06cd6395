import Engines
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Tells Ceph of a host that is lost, so that nobody waits until Ceph has found out by itself: its OSDs are down, its
/// metadata server has a successor, its clients are blocklisted and what they had opened is free.
///
/// When that was wrong everything heals by itself: an OSD that is called down and lives is up again within two seconds,
/// a metadata server becomes a standby, and ``MountCare`` on that host remounts the files.
/// See docs/internals/files.md, "When an OSD is lost".
struct LossReporter: Service {
    let settings: AgentSettings
    let ceph: Ceph.Client
    /// As `client.admin`, whose key lies on hosts with a monitor. One program for all, since its start takes longer than they do.
    var tell: @Sendable ([CephOrder]) async throws -> [CephAnswer]? = {
        CephSpeaker.answers(try await Shell.run(CephSpeaker.command($0)))
    }
    /// This host's. The host of the leading monitor tells.
    let monitor: @Sendable () -> Ceph.Monitor?
    let callElection: @Sendable () -> Void
    let neighbours: Neighbours
    let known: KnownFiles
    let isWanted: @Sendable () -> Bool
    let journal: Journal
    let logger: Logger
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        // One host has nobody to lose, but a service that ends would end the agent.
        guard !settings.peers.isEmpty else { return try await gracefulShutdown() }
        await cancelWhenGracefulShutdown {
            var lost = LostHosts()
            let signal = neighbours.suspects.lost.enrol().signal
            while (try? await Beat.wait(for: signal)) != nil {
                if neighbours.silent.isEmpty || isWanted() { await pass(&lost) }
            }
        }
    }

    func pass(_ lost: inout LostHosts) async {
        var absences: [String: Absence] = [:]
        for host in neighbours.silent { absences[host] = await neighbours.judge(host) }
        for host in lost.next(absences) {
            do {
                guard let leads = try await leads(without: host), neighbours.silent.contains(host),
                    await neighbours.judge(host) == .gone
                else {
                    lost.failed(host)
                    continue
                }
                if leads { try await report(host) }
            } catch {
                logger.warning("Ceph is not told of a lost host", metadata: ["host": "\(host)", "problem": "\(error)"])
                lost.failed(host)
            }
        }
    }

    /// Waits up to 12 s until the monitors go on without the host's; nil without a quorum. A change that is proposed earlier waits for the
    /// lost one's word, and makes the others see up to 2 s later that it is lost; so the one that will lead calls their election.
    private func leads(without host: String) async throws -> Bool? {
        var quorum: [String] = []
        for look in 0..<240 where neighbours.silent.contains(host) {
            guard let own = monitor() else { return nil }
            quorum = own.quorum.sorted().compactMap { rank in own.monmap.mons.first { $0.rank == rank }?.name }
            if !quorum.isEmpty, !quorum.contains(host) { break }
            if look == 0, quorum.first(where: { $0 != host }) == settings.host { callElection() }
            try await clock.sleep(for: .milliseconds(50))
        }
        return quorum.first { $0 != host }.map { $0 == settings.host }
    }

    /// The next metadata server would wait for a client that is not blocklisted yet.
    private func report(_ host: String) async throws {
        let files = known[host]
        let osds = files?.osds ?? []
        let down = osds.isEmpty ? [] : [CephOrder.down(osds, at: settings.address(of: host) ?? host)]
        let block = (files?.client).map { [CephOrder.block($0, seconds: CephFenceActions.forGood)] } ?? []
        let others = (files?.otherClients ?? []).map { CephOrder.block($0, seconds: CephFenceActions.forGood) }
        let answers = try await tell(down + others + block + [CephOrder("mds fail", ["role_or_gid": .text(host)])])
        guard let answers, block.isEmpty || answers.dropLast().last?.status == 0 else {
            throw Failure(.refused, answers?.map(\.words).joined(separator: "; ") ?? "Ceph's monitors do not answer")
        }
        if let client = files?.client {
            await journal.note(
                what: JournalEntry.What.hostBlocklisted,
                subject: host,
                detail: "it is lost: Ceph takes nothing more from its files' client \(client)"
            )
        }
        try await blocklistOthers(of: host)
    }

    /// Whatever else of the host has the files mounted; asked of the metadata server, which may just be taking over. Ceph's command line
    /// takes much of the processor, which the new containers need first.
    private func blocklistOthers(of host: String) async throws {
        let address = settings.address(of: host) ?? host
        let patient = ceph.within(.seconds(10))
        try await clock.sleep(for: .seconds(2))
        // A host that is back may have a new client by now.
        for session in try await patient.sessions()
        where session.address.hasPrefix("\(address):") && neighbours.silent.contains(host) {
            try await patient.block(session.address, seconds: CephFenceActions.forGood)
            try await patient.evict(session: session.id)
        }
    }
}
