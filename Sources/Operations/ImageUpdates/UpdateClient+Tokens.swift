import AgentAPI
package import Estate
import FoundationEssentials
import Planning
package import Systems
import Workspace

/// A new deploy token, which is shown only once.
package struct IssuedToken: Sendable {
    package var name: String
    package var stack: String
    package var secret: Secret
    /// The address to which a pipeline sends its releases.
    package var url: String
    package var warning: String?

    /// Checks the estate file and creates the secret. The hosts do not know the token yet.
    package init(name: String?, stack: String, of estate: Estate) throws {
        guard let spec = estate.stack(named: stack) else {
            throw Failure.unknown("the estate has no stack", [stack], among: estate.stacks.map(\.name))
        }
        guard spec.takesReleases else {
            let next = "set `update: token` for \(stack) in the estate file, and run `trivet apply`"
            throw Failure(.invalid, "no service of \(stack) accepts releases from a token", next: next)
        }
        self.name = name ?? stack
        guard Names.isStack(self.name) else {
            let next = "use at most 40 lower-case letters, digits and dashes"
            throw Failure(.invalid, "`\(self.name)` is not a valid name for a token", next: next)
        }
        guard let host = UpdateHookHost(estate, preferring: spec) else {
            throw Failure(
                .invalid,
                "the estate has no host name for a pipeline to call",
                next: "add a route to any stack"
            )
        }
        self.stack = stack
        secret = DeployToken.makeSecret()
        url = "https://\(host.name)\(EdgeSystem.releasePath)/\(stack)"
        warning = host.warning
    }
}

extension UpdateClient {
    package func tokens() async throws -> [DeployToken] {
        try await ask(TokensAPI.tokens).sorted { ($0.stack, $0.name) < ($1.stack, $1.name) }
    }

    package func register(_ issued: IssuedToken) async throws {
        guard try await !tokens().contains(where: { $0.name == issued.name }) else {
            throw Failure(
                .invalid,
                "the estate already has a token \(issued.name)",
                next: "add --name for a second token, or run `trivet token revoke \(issued.name)` first"
            )
        }
        let who = dialogue.operatorName
        let token = DeployToken(
            name: issued.name,
            stack: issued.stack,
            secret: issued.secret,
            creator: who,
            now: Date()
        )
        try await ask(TokensAPI.createToken, token)
    }

    package func revoke(token name: String) async throws {
        let names = try await tokens().map(\.name)
        guard names.contains(name) else { throw Failure.unknown("the estate has no token", [name], among: names) }
        try await ask(TokensAPI.revokeToken, TokenRevocation(name: name, who: dialogue.operatorName))
        say("The token \(name) is revoked. A release that has already started runs to its end.")
    }
}
