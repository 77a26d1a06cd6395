import Estate
package import FoundationEssentials
import Planning

/// The state transitions of deploy tokens and their releases.
extension ImageUpdateState {
    /// The number of finished releases whose result a caller can still fetch.
    private static let keptReleases = 100
    /// The seconds for which a request without an ID counts as a repetition of a failed one.
    private static let repetitionPeriod = 120.0
    /// The seconds after which a release that could not start is given up, because its caller has probably left.
    private static let longestQueueing = 3600.0

    /// Returns the token that a request carries, if it may deploy the request's stack.
    package func token(of request: ReleaseRequest) throws(ReleaseRefusal) -> DeployToken {
        let hash = Digest.sha256(request.token)
        guard let token = tokens?.first(where: { $0.hash == hash }) else { throw .unknownToken }
        guard token.stack == request.stack else {
            throw ReleaseRefusal(.forbidden, "The token \(token.name) belongs to another stack.")
        }
        return token
    }

    /// Removes a token, and gives up its releases that have not started. Returns whether the token existed.
    package mutating func revoke(token name: String, now: Date) -> Bool {
        guard tokens?.contains(where: { $0.name == name }) == true else { return false }
        tokens?.removeAll { $0.name == name }
        for release in queuedReleases where release.token == name {
            decline(release.number, because: "its token was revoked", now: now)
        }
        // A later token may get the same name, and its requests must not count as repetitions of these.
        for (index, release) in (releases ?? []).enumerated() where release.token == name { releases?[index].id = "" }
        return true
    }

    /// The releases that wait for their start, oldest first.
    package var queuedReleases: [TokenRelease] { (releases ?? []).filter { $0.phase == .queued } }

    /// Returns the release that an earlier request with the same ID and image has started.
    package func release(for request: ReleaseRequest, by token: DeployToken, of unit: String?) -> TokenRelease? {
        releases?.last {
            $0.token == token.name && $0.id == request.id && $0.asked == request.image && $0.unit == unit ?? $0.unit
        }
    }

    /// Queues a release in place of any that still waits for the same services.
    ///
    /// It queues nothing if a request without an ID only repeats the latest one.
    ///
    /// - Parameter image: the requested image with its digest.
    package mutating func enqueue(
        _ request: ReleaseRequest,
        by token: DeployToken,
        for unit: String,
        image: String,
        facts: ImageFacts?,
        now: Date
    ) {
        if request.isAnonymous, let last = releases?.last(where: { $0.unit == unit }), last.token == token.name,
            last.asked == request.image, last.image == image
        {
            let hasJustFailed = last.phase == .failed && now.timeIntervalSince(last.since) < Self.repetitionPeriod
            if !last.isOver || hasJustFailed { return }
        }
        for waiting in queuedReleases where waiting.unit == unit {
            decline(waiting.number, because: "a later release took its place: \(request.image)", now: now)
        }
        let release = TokenRelease(
            number: (releases?.last?.number ?? 0) + 1,
            id: request.id,
            token: token.name,
            unit: unit,
            asked: request.image,
            image: image,
            facts: facts,
            since: now
        )
        let forgotten = (releases ?? []).filter(\.isOver).dropLast(Self.keptReleases).map(\.number)
        releases = (releases ?? []).filter { !forgotten.contains($0.number) } + [release]
        if let index = tokens?.firstIndex(where: { $0.name == token.name }) { tokens?[index].lastUsed = now }
    }

    /// Starts a release's update, unless a later release has replaced it or another update has started.
    package mutating func begin(_ run: UpdateRun, for release: TokenRelease) {
        guard active.isEmpty,
            let index = releases?.firstIndex(where: { $0.number == release.number && $0.phase == .queued })
        else { return }
        // The caller has named this image, so an earlier failure does not count.
        let earlier = refusal(of: release.image, in: run.stack)
        refusals.removeAll { $0 == earlier }
        offers[release.unit] = nil
        runs[release.unit] = run
        releases?[index].phase = .running
        releases?[index].since = run.began
    }

    /// Gives up a release that has not started.
    package mutating func decline(_ number: Int, because reason: String, now: Date) {
        guard queuedReleases.contains(where: { $0.number == number }) else { return }
        settle(number, as: .failed, "nothing was changed, because \(reason)", now: now)
    }

    /// Ends the releases that have waited too long, and those whose update has vanished from the state.
    package mutating func expireReleases(now: Date) {
        for release in releases ?? [] {
            if release.phase == .queued, now.timeIntervalSince(release.since) > Self.longestQueueing {
                decline(release.number, because: "it could not start within an hour", now: now)
            } else if release.phase == .running, active[release.unit]?.offer.release != release.number {
                settle(release.number, as: .failed, "an operator changed the service during the release", now: now)
            }
        }
    }

    /// Queues an interrupted release once more, unless a later one waits or its token has been revoked.
    mutating func requeue(_ number: Int?, of unit: String, now: Date) -> Bool {
        guard let index = releases?.lastIndex(where: { $0.unit == unit }), let release = releases?[index],
            release.number == number, release.phase == .running, release.wasTried == nil, !release.id.isEmpty
        else { return false }
        releases?[index].phase = .queued
        releases?[index].since = now
        releases?[index].wasTried = true
        return true
    }

    /// Records a release's result. The first result stands, even if an operator rolls the image back later.
    package mutating func settle(_ number: Int?, as phase: TokenRelease.Phase, _ outcome: String, now: Date) {
        guard let index = releases?.firstIndex(where: { $0.number == number && !$0.isOver }) else { return }
        releases?[index].phase = phase
        releases?[index].outcome = String(outcome.prefix(600))
        releases?[index].since = now
        releases?[index].facts = nil
    }
}

extension ImageUpdateState.Offer {
    /// Creates the update for a release, from the image that the services run now.
    package init(_ release: TokenRelease, for unit: UpdateUnit, old: ImageFacts?) {
        self.init(from: unit.image, image: release.image, since: release.since, old: old, new: release.facts)
        isAsked = true
        askedBy = release.who
        isTold = true
        wasTried = release.wasTried ?? false
        self.release = release.number
    }
}
