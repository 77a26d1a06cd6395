internal import Engines
internal import Escaping
internal import Estate
internal import FoundationEssentials
internal import Hummingbird
internal import NIOCore
internal import Planning
internal import Systems

/// Brings images to hosts, and copies them to the estate's registry.
struct ImageFetcher: Sendable {
    private struct Order: Codable {
        var image: String
        var copies: Bool
    }

    static let path = "/v1/images/fetch"
    static let patience = Duration.seconds(900)

    let docker: Docker.Client
    let peers: Peers
    let store: UpdateStore
    let shelf: ImageShelf
    let registry: String?

    func add(to router: Router<BasicRequestContext>) {
        router.get("v1/images/facts") { request, _ in
            try await Answers.guarded {
                guard let image = request.uri.queryParameters["image"].map(String.init), Self.isPlain(image),
                    let config = try await docker.config(image: image)
                else { throw Answers.NotFound(message: "this host lacks the image") }
                return try Answers.json(ImageFacts(config))
            }
        }
        router.post(RouterPath(Self.path)) { request, _ in
            let order = try JSONDecoder().decode(
                Order.self,
                from: Data(await request.body.collect(upTo: 1 << 12).readableBytesView)
            )
            return try await Answers.guarded {
                let (named, origin) = (
                    ImageReference(order.image), ImageReference(ImageReference.origin(of: order.image))
                )
                guard Self.isPlain(order.image), named.digest != nil, named == origin || named.server == registry,
                    try await shelf.wanted().contains(where: {
                        ImageReference(ImageReference.origin(of: $0)).repository == origin.repository
                    })
                else { throw Answers.NotFound(message: "no service has an image of this repository") }
                return Answers.text(try await fetch(order.image, copies: order.copies))
            }
        }
    }

    /// - Returns: the name by which other hosts get it. A registry that is full takes no copy, and costs nothing but pulls.
    func fetch(_ image: String, copies: Bool) async throws -> String {
        let named = ImageReference(image)
        if try await docker.config(image: image) == nil {
            try await docker.pull(image: image, login: store.logins[named.server])
        }
        guard copies, let registry else { return image }
        let copy = ImageReference(ImageReference(ImageReference.origin(of: image)).copy(in: registry))
        return (try? await docker.push(image: image, to: copy.repository, tag: copy.version)).map(copy.pinned) ?? image
    }

    /// A host that fails is left to Swarm.
    func spread(_ image: String) async {
        await withDiscardingTaskGroup { group in
            for peer in peers.all { group.addTask { _ = await order(peer, Order(image: image, copies: false)) } }
        }
    }

    /// Has any host that still has the image copy it.
    func rescue(_ image: String) async -> String? {
        if let copy = try? await fetch(image, copies: true), copy != image { return copy }
        for peer in peers.all {
            if let copy = await order(peer, Order(image: image, copies: true)), copy != image,
                ImageReference(copy).server == registry,
                ImageReference.origin(of: copy) == image
            {
                return copy
            }
        }
        return nil
    }

    func facts(of image: String) async -> ImageFacts? {
        if let config = try? await docker.config(image: image) { return ImageFacts(config) }
        return await peers.first("/v1/images/facts" + Escape.query([("image", image)]))
    }

    private func order(_ peer: Peers.Peer, _ order: Order) async -> String? {
        let answer = try? await peers.order(
            peer,
            Self.path,
            body: Array(JSONEncoder().encode(order)),
            within: Self.patience
        )
        return answer?.status == 200 ? answer?.text : nil
    }

    /// It becomes a part of Docker's addresses.
    private static func isPlain(_ image: String) -> Bool {
        !image.containsBytes("..")
            && image.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._:/@".contains($0)) }
    }
}
