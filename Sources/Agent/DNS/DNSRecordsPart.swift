import Engines
import Estate
import Hosts
import Hummingbird
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Withdraws the DNS records of lost and drained hosts, and restores them. Only the Swarm leader's agent acts.
struct DNSRecordsPart: AgentPart, StatusContributor, CancellableService {
    let system = DNSSystem.name
    let context: AgentContext
    private let status = ObservableValue<DNSStatus?>(nil)

    init(_ context: AgentContext) { self.context = context }

    private var settings: AgentSettings { context.settings }

    var services: [any Service] { settings.hostRecords == nil || settings.peers.isEmpty ? [] : [self] }

    func work() async {
        guard let records = settings.hostRecords else { return }
        var follower = RecordFollower()
        while (try? await SharedTimer.wait()) != nil {
            guard await context.leader.isLeader(), hasMajority else {
                follower = RecordFollower()
                status.put(nil)
                continue
            }
            await pass(&follower, records)
        }
    }

    /// A host that is cut off still believes for a while that it leads, and that the others are lost.
    private var hasMajority: Bool {
        let silent = settings.peers.count { context.suspects.current.contains($0.address) }
        return silent * 2 < settings.peers.count + 1
    }

    private func pass(_ follower: inout RecordFollower, _ records: HostRecords) async {
        let due = follower.next(await conditions(), now: TaskClock.now.elapsed)
        status.put(follower.status(now: TaskClock.now.elapsed))
        guard let due else { return }
        do {
            try await update(records, to: due)
            follower.succeeded(with: due, now: TaskClock.now.elapsed)
        } catch {
            context.logger.warning("cannot update the DNS records", metadata: ["problem": "\(error)"])
            follower.failed(String("\(error)".prefix(300)).visible, now: TaskClock.now.elapsed)
        }
        status.put(follower.status(now: TaskClock.now.elapsed))
    }

    private func conditions() async -> [String: RecordFollower.Condition] {
        let nodes = await context.table.lastReading()?.nodes ?? []
        let hosts = [AgentSettings.Peer(name: settings.host, address: settings.address)] + settings.peers
        return hosts.reduce(into: [:]) { all, host in
            // A replaced host is listed twice for a while.
            let own = nodes.filter { $0.address == host.address }
            all[host.name] = Self.condition(
                of: own.first { $0.state == .ready } ?? own.first,
                isGone: context.suspects.gone.value.contains(host.address),
                isSuspect: context.suspects.current.contains(host.address)
            )
        }
    }

    static func condition(of node: HostStatus.Node?, isGone: Bool, isSuspect: Bool) -> RecordFollower.Condition {
        if isGone || node?.state == .down || node?.availability == .drain { return .out }
        return node?.state == .ready && !isSuspect ? .serving : .unclear
    }

    private func update(_ records: HostRecords, to standing: HostRecords.Standing) async throws {
        let provider = records.provider.client(token: (HostFile.text(Lego.tokenFile) ?? "").trimmed)
        let names = settings.wayIn?.names(with: await context.table.current()) ?? []
        let zones = try await provider.zones()
        var problems: [String] = []
        // One failing zone must not keep a dead host in the others.
        for zone in zones where names.contains(where: { zones.zone(of: $0) == zone }) {
            do {
                let present = try await provider.records(in: zone)
                guard hasMajority else { throw Failure(.refused, "this host has lost its majority") }
                let changes = records.following(standing, in: present)
                try await provider.apply(changes, in: zone)
                await note("DNS records withdrawn", changes.flatMap(\.removed), records)
                await note("DNS records restored", changes.flatMap(\.added), records)
                problems += records.stragglers(standing, in: present, of: Array(names)).map {
                    "\($0): run `trivet plan`"
                }
            } catch {
                problems.append("\(zone.name): \(error)")
            }
        }
        if let first = problems.first { throw Failure(.failed, first) }
    }

    private func note(_ what: String, _ changed: [DNSRecord], _ records: HostRecords) async {
        for (host, addresses) in records.addresses {
            let names = Set(changed.filter { addresses.contains($0.value) }.map(\.name)).sorted()
            guard !names.isEmpty else { continue }
            await context.journal.note(what: what, subject: host, detail: names.joined(separator: ", "))
        }
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(DNSAPI.serving) { _ in
            settings.peers.isEmpty ? [settings.host] : await conditions().filter { $0.value == .serving }.keys.sorted()
        }
    }

    func contribute(to host: inout HostStatus) { host.dns = status.value }

    /// Returns only notes, because a problem would hold up the reboots of the other hosts.
    func health() async -> SystemHealth? {
        guard let status = status.value else { return nil }
        if let problem = status.problem {
            return SystemHealth(notes: ["the DNS records cannot follow the hosts: \(problem)"])
        }
        guard !status.withdrawn.isEmpty else { return nil }
        return SystemHealth(notes: ["DNS sends no visitors to \(status.withdrawn.joined(separator: ", "))"])
    }

    func metrics(_ page: inout MetricsPage) async {
        guard let status = status.value else { return }
        page.family("trivet_dns_records_failing", "gauge", "1 while the leader cannot read or change the DNS records.")
        page.sample([], status.problem == nil ? 0 : 1)
    }
}
