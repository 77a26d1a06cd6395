package import Systems

package enum ImageUpdatesAPI {
    package static let list = AgentRoute<NoContent, [UpdateStatus]>(.get, "/v1/updates")
    /// Checks the registries for new images, then lists the update status. The query parameter `name` limits the check
    /// to a stack or service. `fixed=true` includes the images that only a deployment changes, and `recent=true` accepts
    /// recent results.
    package static let check = AgentRoute<NoContent, [UpdateStatus]>(.post, "/v1/updates/check")
    package static let request = AgentRoute<ImageUpdateRequest, [UpdateStatus]>(
        .post,
        "/v1/updates/orders",
        bodyLimit: 1 << 16
    )

    /// Returns the settings with which each stack was deployed.
    package static let settings = AgentRoute<NoContent, [StackUpdates]>(.get, "/v1/updates/settings")
    package static let hook = AgentRoute<NoContent, String>(.post, "/v1/hooks/update/:token")
    /// Notifies a peer that the estate's own registry has called the update webhook.
    package static let imagePushed = AgentRoute<NoContent, NoContent>(.post, "/v1/updates/pushed")
    /// Notifies a peer that an external client has called the update webhook.
    package static let hookCalled = AgentRoute<NoContent, NoContent>(.post, "/v1/updates/called")
    /// Returns details of the image that the `image` query parameter names.
    package static let facts = AgentRoute<NoContent, ImageFacts>(.get, "/v1/images/facts")
    /// Pulls an image, and responds with the reference that other hosts should pull.
    package static let fetch = AgentRoute<ImageFetchRequest, String>(.post, "/v1/images/fetch", bodyLimit: 1 << 12)
    /// The images that must not be pruned.
    package static let wantedImages = AgentRoute<NoContent, [String]>(.get, "/v1/images/wanted")
}

/// Deploy tokens and their releases. Only the agent on the Swarm leader responds, but the others forward a release.
package enum TokensAPI {
    package static let tokens = AgentRoute<NoContent, [DeployToken]>(.get, "/v1/tokens")
    package static let createToken = AgentRoute<DeployToken, NoContent>(.post, "/v1/tokens", bodyLimit: 1 << 12)
    package static let revokeToken = AgentRoute<TokenRevocation, NoContent>(
        .post,
        "/v1/tokens/revoke",
        bodyLimit: 1 << 12
    )
    /// Starts a release, or reports on the one that the same request has started. A refusal is plain text.
    package static let release = AgentRoute<ReleaseRequest, ReleaseStatus>(.post, "/v1/releases", bodyLimit: 1 << 12)
}

package struct ImageFetchRequest: Codable, Sendable {
    package var image: String
    package var copies: Bool

    package init(image: String, copies: Bool) {
        self.image = image
        self.copies = copies
    }
}
