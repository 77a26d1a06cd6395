import Testing

@testable import Agent

struct BootingPeersTests {
    @Test func `a booting host stays gone until its agent listens, but not forever`() async {
        let peers = BootingPeers()
        #expect(await peers.isBooting("a", isRefused: true))
        #expect(await peers.isBooting("a", isRefused: false) == false)
        for _ in 1...BootingPeers.refusalLimit { #expect(await peers.isBooting("a", isRefused: true)) }
        #expect(await peers.isBooting("a", isRefused: true) == false)
    }
}
