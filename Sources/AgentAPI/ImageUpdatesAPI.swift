package import Systems

package enum ImageUpdatesAPI {
    package static let list = AgentRoute<NoContent, [UpdateStatus]>(.get, "/v1/updates")
    /// Asks the registries first.
    package static let check = AgentRoute<NoContent, [UpdateStatus]>(.post, "/v1/updates/check")
    package static let order = AgentRoute<UpdateOrder, [UpdateStatus]>(.post, "/v1/updates/orders", bodyLimit: 1 << 16)
    package static let hook = AgentRoute<NoContent, String>(.post, "/v1/hooks/update/:token")
    /// Tells a peer that the estate's registry has called the hook.
    package static let imagePushed = AgentRoute<NoContent, NoContent>(.post, "/v1/updates/pushed")
    /// Tells a peer that somebody outside has called the hook.
    package static let hookCalled = AgentRoute<NoContent, NoContent>(.post, "/v1/updates/called")
    /// Takes `image`.
    package static let facts = AgentRoute<NoContent, ImageFacts>(.get, "/v1/images/facts")
    /// Pulls an image, and responds with the name by which other hosts get it.
    package static let fetch = AgentRoute<ImageFetchRequest, String>(.post, "/v1/images/fetch", bodyLimit: 1 << 12)
    /// The images that must not be pruned.
    package static let wantedImages = AgentRoute<NoContent, [String]>(.get, "/v1/images/wanted")
}

package struct ImageFetchRequest: Codable, Sendable {
    package var image: String
    package var copies: Bool

    package init(image: String, copies: Bool) {
        self.image = image
        self.copies = copies
    }
}
