package import EngineTypes
import Estate

/// How long a registry that failed is left alone. Pure; times are since any fixed moment.
package struct RegistryPause: Sendable, Equatable {
    package var words: String
    package var until: Duration
    /// It has just lasted for a day: somebody is told, once.
    package var isNews = false
    private var since: Duration
    private var last: Duration
    private var hours = 0

    package init(_ failure: Registry.Failure, of server: String, after before: RegistryPause?, now: Duration) {
        since = before?.since ?? now
        last = now
        until = now
        let day = since + .seconds(Periods.day)
        isNews = now >= day && before?.last ?? now < day
        switch failure {
        case .unreachable(let why): words = "\(server) does not answer: \(why)"
        case .missing: words = "\(server) lacks the image, or wants a login below `registries:`"
        case .loginRefused: words = "\(server) refuses the login; set its secret again, then `trivet apply`"
        case .limited(let seconds):
            if seconds == nil { hours = max(1, min(16, (before?.hours ?? 0) * 2)) }
            until += .seconds(seconds ?? hours * 3600)
            words = "\(server) limits requests, and is left alone for \(Age.text(seconds ?? hours * 3600))"
        }
    }
}
