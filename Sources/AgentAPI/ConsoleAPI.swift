package import Platform
package import Systems

package enum ConsoleAPI {
    /// The header with the session of the user for whom the console process reads a report.
    package static let sessionHeader = "Trivet-Session"
    /// Precedes the paths that a user who is limited to some stacks reads. An older agent has none of them.
    package static let limitedPrefix = "/v1/console/limited"

    package static let people = AgentRoute<NoContent, ConsoleUsers>(.get, "/v1/console/people")
    package static let sharePeople = AgentRoute<String, NoContent>(.post, "/v1/console/people")
    /// Creates a console invitation, and responds with the link for registering a device.
    package static let invite = AgentRoute<ConsoleInvitation, String>(
        .post,
        "/v1/console/invitations",
        bodyLimit: 1 << 18
    )
    /// Sets a person's limit, and responds with an invitation link. An older agent would ignore a limit in ``invite``.
    package static let inviteLimited = AgentRoute<LimitedInvitation, String>(.post, "/v1/console/limited-invitations")
    package static let removePerson = AgentRoute<NoContent, NoContent>(.post, "/v1/console/people/:name/remove")
    package static let runCommand = AgentRoute<ConsoleCommandRequest, ConsoleOutcome>(
        .post,
        "/v1/console/orders",
        bodyLimit: 1 << 18
    )
    package static let challenge = AgentRoute<NoContent, String>(.get, "/v1/console/challenge")
    package static let checkLink = AgentRoute<String, NoContent>(.post, "/v1/console/links", bodyLimit: 1 << 12)
    /// Logs in with a passkey, and responds with the new session.
    package static let logIn = AgentRoute<PasskeyResponse, String>(.post, "/v1/console/enter", bodyLimit: 1 << 18)
    package static let visitor = AgentRoute<NoContent, ConsoleVisitor>(.get, "/v1/console/visitors/:session")
    /// Describes the user of a limited session, which ``visitor`` refuses. It exists only below ``limitedPrefix``.
    package static let limitedVisitor = AgentRoute<NoContent, LimitedVisitor>(.get, "/visitor")
    package static let logOut = AgentRoute<NoContent, NoContent>(.post, "/v1/console/visitors/:session/leave")
    package static let logOutEverywhere = AgentRoute<NoContent, NoContent>(
        .post,
        "/v1/console/visitors/:session/leave/everywhere"
    )
    package static let guest = AgentRoute<NoContent, ConsoleGuest>(.get, "/v1/console/guests/:session")
    /// Decides a request to a route with a login. The query has `route`, `name`, `pass` and `operator`.
    package static let checkRouteLogin = AgentRoute<NoContent, LoginVerdict>(.get, "/v1/console/gate")
    package static let routeLogin = AgentRoute<RouteLoginRequest, LoginVerdict>(
        .post,
        "/v1/console/gate",
        bodyLimit: 1 << 17
    )
    /// Takes a host name, and responds with a cookie that passes its logins for a minute. Only root may ask.
    package static let probePass = AgentRoute<String, String>(.post, "/v1/console/probe-pass", bodyLimit: 1 << 10)
    /// Creates a link to each name of the unpublished stacks. Only root may ask.
    package static let operatorLinks = AgentRoute<NoContent, [OperatorLink]>(.post, "/v1/console/operator-links")
    /// Returns the reports for one page. With `local=true`, the agent does not fall back on its peers.
    package static let details = AgentRoute<NoContent, ConsoleDetails>(.get, "/v1/console/details")

    package static func request(for selection: ConsoleDetails.Selection) -> AgentRoute<NoContent, ConsoleDetails> {
        let reports: String = selection.reports.map(\.rawValue).joined(separator: ",")
        return details.query("service", selection.service).query("reports", reports)
    }
}

extension AgentRoute {
    /// The same route for a user who is limited to some stacks, without the query.
    package var limited: Self { Self(method, ConsoleAPI.limitedPrefix + path, bodyLimit: bodyLimit) }
}

/// A request to invite a person to some stacks in the web console.
package struct LimitedInvitation: Codable, Sendable {
    package var person: String
    package var limit: StackLimit

    package init(person: String, limit: StackLimit) {
        self.person = person
        self.limit = limit
    }
}

/// A request to invite a person to the web console.
package struct ConsoleInvitation: Codable, Sendable {
    package var person: String
    package var role: ConsoleUsers.Role

    package init(person: String, role: ConsoleUsers.Role) {
        self.person = person
        self.role = role
    }
}

/// A browser's WebAuthn response: the public key of a new passkey, or a signature from a registered one
/// (w3.org/TR/webauthn-2, 7.1 and 7.2). Binary fields are in base64.
///
/// Trivet requests no attestation, so there is no CBOR to parse. Chromium refuses passkeys on pages with an invalid
/// certificate.
package struct PasskeyResponse: Decodable, Sendable {
    /// The passkey's credential ID.
    package var id: String
    /// WebAuthn's `clientDataJSON`, which contains the challenge and the site's origin.
    package var client: String
    /// WebAuthn's `authenticatorData`, which is signed together with the hash of `client`.
    package var authenticator: String
    /// The DER public key when registering a passkey, or the signature when logging in.
    package var proof: String
    /// The invitation link that authorises a new passkey. It is empty for a login.
    package var link: String
}
