import AgentAPI
import Planning
import Systems

/// Waits for the results of releases. The leader's agent does the work, so losing the connection changes nothing.
struct ReleaseFollower: Sendable {
    private static let interval = Duration.milliseconds(100)
    /// Makes the leader read the Swarm again after this many polls, in case it has missed a peer's notice.
    private static let pollsBetweenReadings = 30

    let hosts: any HostAccess
    var time = Stopwatch()
    /// The longest time without progress.
    let timeout: Duration
    let isStopping: @Sendable () -> Bool
    let report: Reporter

    /// Returns the last known state of each release, by stack. One without a result has outlasted the wait.
    ///
    /// - Parameters:
    ///   - numbers: the release of each stack.
    ///   - host: the host to ask first.
    ///   - assist: does what the agent needs from the command, for a release that has no result yet.
    func follow(_ numbers: [String: Int], asking host: String?, assist: (ReleaseProgress) async -> Void = { _ in })
        async
        -> [String: ReleaseProgress]
    {
        var known: [String: ReleaseProgress] = [:]
        var downloads = Downloads(hosts: hosts, checked: time.now())
        var order: [String] = hosts.reachable.filter { $0 == host } + hosts.reachable.filter { $0 != host }
        var polls = 0
        try? await time.poll(within: timeout, every: Self.interval) { () -> PollResult<Void> in
            polls += 1
            guard let all = await ask(&order, isFresh: polls % Self.pollsBetweenReadings == 0) else {
                return isStopping() ? .done(()) : .waiting(nil)
            }
            for progress in all where progress.release.number >= numbers[progress.release.stack] ?? .max {
                let stack = progress.release.stack
                if let step = progress.step, step != known[stack]?.step, progress.release.result == nil {
                    await report("\(stack): \(step)")
                }
                if known[stack]?.release.result == nil { known[stack] = await own(progress, numbers[stack], order) }
                if known[stack]?.release.result == nil { await assist(progress) }
            }
            let open: [ReleaseProgress?] = numbers.keys.map { known[$0] }.filter { $0?.release.result == nil }
            guard !open.isEmpty, !isStopping() else { return .done(()) }
            let hasDownloaded = await downloads.advance(on: open.flatMap { $0?.pulling ?? [] }, now: time.now())
            return .waiting(nil, isMoving: hasDownloaded || open.contains { $0?.isMoving == true })
        } late: { _ in
        }
        return known
    }

    /// Asks the first host, and moves it to the end if it does not respond. It may have lost power.
    private func ask(_ order: inout [String], isFresh: Bool) async -> [ReleaseProgress]? {
        guard let first = order.first else { return nil }
        let route = ReleasesAPI.progress.query("fresh", isFresh ? true : nil)
        if let all = try? await hosts.ask(route, of: [first], within: 5) { return all }
        order = order.dropFirst() + [first]
        return nil
    }

    /// Returns the state of the followed release, although a later one may have begun.
    private func own(_ latest: ReleaseProgress, _ number: Int?, _ order: [String]) async -> ReleaseProgress? {
        guard latest.release.number != number else { return latest }
        let route = ReleasesAPI.history.query("stack", latest.release.stack)
        guard let history = try? await hosts.ask(route, of: order), let release = history[number] else { return nil }
        return ReleaseProgress(release, in: history)
    }

    /// Tells whether hosts that pull an image still receive any of it.
    private struct Downloads {
        let hosts: any HostAccess
        var checked: Duration
        var listings: [String: String] = [:]

        mutating func advance(on pulling: [String], now: Duration) async -> Bool {
            guard now - checked >= .seconds(5) else { return false }
            let before = listings
            checked = now
            for host in Set(pulling).intersection(hosts.reachable) {
                listings[host] = try? await hosts.run(RollOutProgress.downloads, on: host).output
            }
            return listings != before
        }
    }
}
