/// How often the Swarm is asked: often while something moves, seldom while all is quiet.
struct Pace {
    static let rest = Duration.seconds(15)

    private var lastEvent: ContinuousClock.Instant?

    mutating func note(_ event: ContinuousClock.Instant) { lastEvent = event }

    /// - Parameter isSettled: all runs that should, so that any change comes as an event.
    func interval(now: ContinuousClock.Instant, isUpdating: Bool, isSettled: Bool = false) -> Duration {
        let quiet = lastEvent.map { now - $0 } ?? .seconds(3600)
        if isUpdating || quiet < .seconds(10) { return .milliseconds(250) }
        return quiet < .seconds(60) ? .seconds(1) : isSettled ? Self.rest : .seconds(5)
    }
}
