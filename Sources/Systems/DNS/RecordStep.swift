import EngineTypes
import Estate
import Planning

/// Creates the routes' DNS records as ``RecordPlanner`` decides, and removes those of former routes.
struct RecordStep: ClusterStep {
    struct State: Sendable {
        var zones: [DNSZone: [DNSRecord]] = [:]
        var standing = HostRecords.Standing()
        var unmoved: Set<String> = []
        var failure: Failure?
    }

    struct Action: ClusterAction, Equatable {
        var zone: DNSZone
        var records: DNSChange
        var takesOver: Bool

        var id: String {
            "\(records.result.contains { $0.isAddress || $0.isAlias } ? "point" : "remove") \(records.name)"
        }
        var host: String? { nil }
        var changesCluster: Bool { false }

        var change: Change {
            let details =
                (records.added.isEmpty ? [] : ["add \(records.added.summary)"])
                + (records.removed.isEmpty ? [] : ["remove \(records.removed.summary)"])
            if !records.result.contains(where: { $0.isAddress || $0.isAlias }) {
                return Change(.remove, "remove the DNS records of \(records.name)", details: details)
            }
            let proxy = records.endsProxy ? ", and Cloudflare's proxy no longer caches or protects this name" : ""
            return Change(
                records.removed.isEmpty ? .create : .change,
                "\(records.name) → this estate",
                details: details,
                caution: takesOver ? "Trivet did not create the records that it replaces\(proxy)" : nil
            )
        }
    }

    let goal: RecordGoal
    let provider: any DNSProvider

    var subject: String { "DNS" }
    var hint: String { "see the records at your DNS provider, then run `trivet apply` again" }

    func observe(_ hosts: any HostAccess) async -> State {
        var state = State()
        async let reported: [String]? = try? hosts.ask(DNSAPI.serving, within: 3)
        do { state.zones = try await read() } catch { state.failure = failure("reading the DNS records", error) }
        // The agents know which hosts are set up and not withdrawn. A first plan has no agent to ask yet.
        let expected = goal.only == nil ? hosts.reachable : []
        state.standing.serving = Set(await reported ?? expected)
        let own = state.zones.values.joined().filter(goal.hosts.isOwn).map(\.name)
        state.unmoved = await hosts.unmovedNames(of: goal.adoptedNames, pending: Set(goal.names).subtracting(own))
        return state
    }

    /// Reads all zones, because one may have lost its last route. A token may list zones that it may not read.
    private func read() async throws -> [DNSZone: [DNSRecord]] {
        let zones = try await provider.zones()
        let needed = Set(goal.names.compactMap(zones.zone))
        return try await withThrowingTaskGroup(of: (DNSZone, [DNSRecord]).self) { group in
            for zone in zones {
                group.addTask {
                    do { return (zone, try await provider.records(in: zone)) } catch  where !needed.contains(zone) {
                        return (zone, [])
                    }
                }
            }
            return try await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    func decide(_ state: State) -> Decision<Action> {
        if let failure = state.failure { return Decision(failure: failure) }
        var decision = Decision<Action>()
        for (zone, records) in state.zones.sorted(by: { $0.key.name < $1.key.name }) {
            let planner = RecordPlanner(
                goal: goal,
                zone: zone,
                records: records,
                names: goal.names.filter { self.zone(of: $0, state) == zone },
                standing: state.standing,
                unmoved: state.unmoved
            )
            decision.actions += planner.changes.map {
                Action(zone: zone, records: $0, takesOver: !$0.removed.allSatisfy(goal.hosts.isOwn))
            }
            decision.refusals += planner.refusals
        }
        reportUncoveredNames(state, in: &decision)
        if state.standing.serving.isEmpty { decision.waiting = "an agent to name a host that serves visitors" }
        return decision
    }

    func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        do { try await provider.apply([action.records], in: action.zone) } catch {
            throw failure("changing the DNS records of \(action.records.name)", error)
        }
    }

    /// Returns a name's zone, unless that zone delegates the name to other name servers.
    private func zone(of name: String, _ state: State) -> DNSZone? {
        guard let zone = Array(state.zones.keys).zone(of: name) else { return nil }
        let isDelegated = state.zones[zone]?.contains { record in
            record.type == "NS" && record.name != zone.name && DNSZone(id: "", name: record.name).contains(name)
        }
        return isDelegated == true ? nil : zone
    }

    private func reportUncoveredNames(_ state: State, in decision: inout Decision<Action>) {
        let uncovered = goal.names.filter { zone(of: $0, state) == nil }
        guard !uncovered.isEmpty else { return }
        let problem = "the token in `edge.acme.dns` has no zone for \(uncovered.joined(separator: ", "))"
        guard uncovered.count == goal.names.count else {
            guard goal.only?.isDisjoint(with: uncovered) != true else { return }
            decision.warnings.append("Trivet cannot keep all DNS records, because \(problem). Create those yourself.")
            return
        }
        let zones = state.zones.keys.map(\.name).sorted().joined(separator: ", ")
        decision.obstacles.append(
            Failure(
                .invalid,
                problem,
                words: zones.isEmpty ? "it has no active zone" : "its zones: \(zones)",
                next: "let the token read the zone and edit its records, or remove `records: true`"
            )
        )
    }

    private func failure(_ work: String, _ error: any Error) -> Failure {
        Failure(
            .refused,
            "\(work) at \(goal.hosts.provider.rawValue) failed",
            words: "\(error)",
            next:
                "check that the token in `edge.acme.dns` may read zones and edit records, then run `trivet apply` again"
        )
    }
}
