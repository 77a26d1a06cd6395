package import EngineTypes
import Estate

/// The back-off state of a registry after a failed request. All times are monotonic.
package struct RegistryBackoff: Sendable, Equatable {
    package var words: String
    package var until: Duration
    /// Whether the registry has just reached a full day of failing. The operator is notified once, at that point.
    package var isNews = false
    private var since: Duration
    private var last: Duration
    private var hours = 0

    package init(_ failure: Registry.Failure, of server: String, after before: RegistryBackoff?, now: Duration) {
        since = before?.since ?? now
        last = now
        until = now
        let day = since + .seconds(Periods.day)
        isNews = now >= day && before?.last ?? now < day
        switch failure {
        case .unreachable(let why): words = "\(server) does not respond: \(why)"
        case .missing: words = "\(server) does not have the image, or requires a login under `registries:`"
        case .loginRefused: words = "\(server) rejected the login; set its secret again, then run `trivet apply`"
        case .limited(let seconds):
            if seconds == nil { hours = max(1, min(16, (before?.hours ?? 0) * 2)) }
            until += .seconds(seconds ?? hours * 3600)
            words = "\(server) is rate-limiting requests; checks are paused for \(Age.text(seconds ?? hours * 3600))"
        }
    }
}
