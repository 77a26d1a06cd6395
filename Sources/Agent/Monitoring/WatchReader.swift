import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Systems

/// How everything is that the estate file watches: the prober asks for pages, ports and names, the leader's agent how old things
/// are, and all agents hear of jobs.
struct WatchReader: Sendable {
    let freshness = NewsBoard<[FreshnessKeeper.Reading]>([])
    let heartbeats: HeartbeatStore
    private let prometheuses: [Prometheus.Client]
    private let peers: Peers
    /// Where jobs report.
    private let base: String
    private let internalNames: [String]

    init(_ context: AgentContext) {
        let settings = context.settings
        peers = context.peers
        heartbeats = HeartbeatStore(path: context.paths.heartbeats, peers: context.peers)
        prometheuses = (settings.prometheuses ?? []).map {
            Prometheus.Client(http: context.http, address: $0, port: MonitoringSystem.prometheusPort)
        }
        internalNames = settings.wayIn?.internalNames ?? []
        let port = settings.edgePort == 80 ? "" : ":\(settings.edgePort)"
        base = "http://\(settings.console ?? "")\(port)/heartbeat"
    }

    func all() async -> [AlertsReport.Watch] {
        async let probed = probed()
        async let others = peers.ask(MonitoringAPI.watches)
        // One host is the leader; right after a change two may have looked.
        let looked = await [local()] + others.compactMap { $0.value }
        return await probed + (looked.max { $0.count < $1.count } ?? []) + jobs()
    }

    /// What this host's agent looks at itself.
    func local() -> [AlertsReport.Watch] {
        freshness.value.map { reading in
            let last = reading.changed.map { Date(timeIntervalSince1970: Double($0)) }
            let isOld = reading.changed.map { Int(Date().timeIntervalSince1970) - $0 > reading.within } ?? false
            return AlertsReport.Watch(
                name: reading.name,
                isWell: reading.problem == nil && !isOld,
                now: reading.problem ?? "changed",
                last: last
            )
        }
    }

    private func jobs() async -> [AlertsReport.Watch] {
        await heartbeats.states().map { state in
            let last = state.record.succeeded.map { Date(timeIntervalSince1970: Double($0)) }
            return AlertsReport.Watch(
                name: state.watch.name,
                isWell: state.problem == nil,
                now: state.problem ?? (last == nil ? "has not reported yet" : "succeeded"),
                last: last,
                address: state.watch.isOwn == true ? nil : "\(base)/\(state.watch.secret)"
            )
        }
    }

    /// To the first Prometheus that answers: all hold the same numbers.
    func pass(_ question: String) async -> Wire.Answer? {
        for prometheus in prometheuses {
            if let answer = try? await prometheus.ask(question) { return answer }
        }
        return nil
    }

    /// Nil where no Prometheus answers.
    func day(now: Date) async -> EstateDay? {
        for prometheus in prometheuses {
            var day = EstateDay(now: now)
            do {
                for question in EstateDay.questions {
                    day.add(
                        try await prometheus.query(question.query, from: day.begin, to: day.end, step: EstateDay.step),
                        at: question.place
                    )
                }
                for question in EstateDay.hostQuestions {
                    day.add(
                        try await prometheus.query(
                            question.query,
                            from: day.hostBegin,
                            to: day.end,
                            step: EstateDay.hostStep
                        ),
                        of: question.part
                    )
                }
                return day
            } catch { continue }
        }
        return nil
    }

    private func probed() async -> [AlertsReport.Watch] {
        let answer = await firstAnswer(of: prometheuses) { try await $0.query(AlertsReport.Watch.query) }.answer
        guard let samples = answer else { return [] }
        let pages = Set(AlertsReport.Watch.silentPages(samples))
        let reasons = await withTaskGroup(of: (String, String?).self) { group in
            for page in pages {
                group.addTask { (page, await FreshnessSources.silence(of: page, internalNames: internalNames)) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
        return AlertsReport.Watch.probed(samples, reasons: reasons)
    }

    func metrics(_ page: inout MetricsPage) async {
        let readings = freshness.value
        page.family("trivet_watch_changed_timestamp_seconds", "gauge", "When what is watched last changed.")
        for reading in readings { if let at = reading.changed { page.sample([("watch", reading.name)], at) } }
        page.family("trivet_watch_within_seconds", "gauge", "How old it may be.")
        for reading in readings { page.sample([("watch", reading.name)], reading.within) }
        page.family("trivet_watch_failing", "gauge", "1 while nobody can tell how old it is.")
        for reading in readings { page.sample([("watch", reading.name)], reading.problem == nil ? 0 : 1) }
        let jobs = await heartbeats.states()
        page.family("trivet_heartbeat_timestamp_seconds", "gauge", "When a job last succeeded.")
        for job in jobs { if let at = job.record.succeeded { page.sample([("watch", job.watch.name)], at) } }
        page.family("trivet_heartbeat_problem", "gauge", "1 while a job failed, runs too long or does not report.")
        for job in jobs {
            page.sample([("watch", job.watch.name), ("problem", job.problem ?? "")], job.problem == nil ? 0 : 1)
        }
    }
}
