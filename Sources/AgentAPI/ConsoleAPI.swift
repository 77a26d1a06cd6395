package import Systems

package enum ConsoleAPI {
    package static let people = AgentRoute<NoContent, ConsolePeople>(.get, "/v1/console/people")
    package static let sharePeople = AgentRoute<String, NoContent>(.post, "/v1/console/people")
    /// Responds with the link that adds a device.
    package static let invite = AgentRoute<ConsoleInvitation, String>(
        .post,
        "/v1/console/invitations",
        bodyLimit: 1 << 18
    )
    package static let removePerson = AgentRoute<NoContent, NoContent>(.post, "/v1/console/people/:name/remove")
    package static let order = AgentRoute<ConsoleOrder, ConsoleOutcome>(.post, "/v1/console/orders", bodyLimit: 1 << 18)
    package static let challenge = AgentRoute<NoContent, String>(.get, "/v1/console/challenge")
    package static let checkLink = AgentRoute<String, NoContent>(.post, "/v1/console/links", bodyLimit: 1 << 12)
    /// Responds with the new session.
    package static let logIn = AgentRoute<PasskeyAnswer, String>(.post, "/v1/console/enter", bodyLimit: 1 << 18)
    package static let visitor = AgentRoute<NoContent, ConsoleVisitor>(.get, "/v1/console/visitors/:session")
    package static let logOut = AgentRoute<NoContent, NoContent>(.post, "/v1/console/visitors/:session/leave")
    package static let logOutEverywhere = AgentRoute<NoContent, NoContent>(
        .post,
        "/v1/console/visitors/:session/leave/everywhere"
    )
}

/// A person to let in.
package struct ConsoleInvitation: Codable, Sendable {
    package var person: String
    package var role: ConsolePeople.Role

    package init(person: String, role: ConsolePeople.Role) {
        self.person = person
        self.role = role
    }
}

/// What a browser sends of a passkey: a new one's public half, or the signature of one that is known (w3.org/TR/webauthn-2, 7.1 and 7.2). Binary
/// parts are base64.
/// No attestation is asked for, so there is no CBOR to read. Chromium refuses passkeys on pages with an invalid certificate.
package struct PasskeyAnswer: Decodable, Sendable {
    /// The passkey's own.
    package var id: String
    /// JSON in which the browser says what was asked, and by which site.
    package var client: String
    /// What the authenticator says, and signs together with the digest of that JSON.
    package var authenticator: String
    /// The public half of a new passkey as DER, or the signature.
    package var proof: String
    /// The link by which a new one may be let in; empty for a login.
    package var link: String

    package init(id: String, client: String, authenticator: String, proof: String, link: String) {
        self.id = id
        self.client = client
        self.authenticator = authenticator
        self.proof = proof
        self.link = link
    }
}
