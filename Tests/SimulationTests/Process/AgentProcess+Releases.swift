import AsyncHTTPClient
import Engines
import NIOHTTP1
import Timeouts

@testable import Agent
@testable import Systems

extension AgentProcess {
    /// Begins a release of the shop's new image, as an update or a token does.
    func beginRelease() {
        var release = Release(of: "shop", by: ReleaseOrigin(.token, who: "token ci"), at: date)
        release.trial = 15
        release.image = ImageChange(
            unit: "shop_web",
            services: ["shop_web"],
            from: ShopModel.oldImage,
            to: ShopModel.newImage,
            run: "1"
        )
        spawn { [self, release] in
            do { _ = try await releases?.opener.begin(release) } catch {
                world.fail("The release cannot begin: \(error)")
            }
        }
    }

    /// Serves a request for the shop's page, at a task's address or through this host's edge.
    func visitShop(_ request: SimulatedRequest) async throws -> HTTPClientResponse {
        var ports: [Int] = [request.port]
        if request.port == 80 { ports = await core?.context.table.current()?.routes.first?.upstreams.map(\.port) ?? [] }
        try await sleep(until: now + .milliseconds(5))
        let reachable: [Int] = ports.filter(reachesShop)
        if let response = world.scheduler.pick(from: reachable).flatMap({ world.shop?.respond(onPort: $0) }) {
            return response
        }
        guard request.port == 80 else { throw Wire.Failure.timedOut }
        return HTTPClientResponse(json: "", status: .serviceUnavailable)
    }

    func reachesShop(onPort port: Int) -> Bool {
        guard let other = world.shop?.running(onPort: port)?.node?.host else { return false }
        return other === host || world.network.connects(host, other)
    }
}
