/// The requests with which the leader's agent finds out whether a release serves its pages.
package struct ReleaseProbe: Sendable, Equatable {
    /// A page or a port that does not work.
    package struct Problem: Sendable, Equatable {
        package enum Kind: Sendable {
            /// The route's tasks accept no connection.
            case closedPort
            /// A proxy reports that the application is not there: 502, 503, 504 or no response.
            case unavailable
            case error
        }

        package var text: String
        package var kind: Kind
        /// The route on which the request has failed.
        package var route: String?
        /// The way to deploy the release if it is not at fault.
        package var advice: String?

        package init(_ text: String, kind: Kind = .error, route: String? = nil) {
            self.text = text
            self.kind = kind
            self.route = route
        }
    }

    package struct Findings: Sendable, Equatable {
        /// The first page that is worse than before the release.
        package var regression: Problem?
        /// The first of the new routes whose front page fails.
        package var unproven: Problem?
        /// The front pages that failed before the release, and still do.
        package var remarks: [String] = []
        package var errors = 0
        /// Whether the stack's containers have used CPU, or the silent ones have written to their logs.
        package var hasProgress = false

        package init(regression: Problem? = nil, unproven: Problem? = nil, errors: Int = 0) {
            self.regression = regression
            self.unproven = unproven
            self.errors = errors
        }
    }

    /// The pages that worked before the release.
    package var pages: [PageCheck] = []
    /// The routes that are new, or have never worked.
    package var newRoutes: [String] = []
    /// The routes whose front page failed before the release.
    package var failingRoutes: [String] = []
    /// The routes whose ports must accept connections before any page is requested.
    package var awaitedRoutes: [String] = []
    /// The held services, whose pages are requested from their first new task.
    package var heldServices: [String] = []
    /// The routes whose server errors are counted, and the period that ends now.
    package var countedRoutes: [String] = []
    package var period = Duration.zero
}
