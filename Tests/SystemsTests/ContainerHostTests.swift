import EngineTypes
@testable import Estate
import Planning
import Systems
import Testing

@Suite struct ContainerHostTests {
    private let estate = Fixtures.estate(hosts: 3)

    @Test(arguments: [true, false])
    func `Docker gets AppArmor's tools where the kernel has AppArmor, and restarts if it ran without them`(
        hasAppArmor: Bool
    ) {
        var design = Fixtures.design(estate)
        design.facts["a"]?.kernelHasAppArmor = hasAppArmor
        for resource in SwarmSystem.resources(for: estate.hosts[0], in: design) {
            if case .packages(let set) = resource { #expect(set.packages.contains("apparmor") == hasAppArmor) }
            if case .unit(let unit) = resource {
                #expect(unit.whole?.description.contains("docker-default") == hasAppArmor)
            }
        }
        let unconfined = Unit.Observed(active: .active, enabled: .enabled, isWhole: false, lack: "it lacks AppArmor")
        #expect(
            Unit("docker.service").change(from: unconfined, in: PlanContext())?.details == ["because it lacks AppArmor"]
        )
    }

    @Test(
        arguments: [("bookworm", 1450, 1450), ("bookworm", 1500, nil), ("trixie", 1450, nil)] as [(String, Int, Int?)]
    )
    func `on Debian 12 the stacks carry the private network's MTU`(release: String, mtu: Int, expected: Int?) {
        var design = Fixtures.design(estate)
        design.stacks = [Stack(name: "site", text: SealedText(""))]
        design.facts["a"]?.release = release
        design.facts["b"]?.interfaces = [.init(name: "eth0", addresses: [estate.hosts[1].address], mtu: mtu)]
        let carried = StacksSystem.items(in: design).map { item -> Int? in
            if case .stack(let stack) = item.resource { stack.networkMTU } else { -1 }
        }
        #expect(carried == [expected])
    }

    @Test func `each of a stack's own networks gets the MTU, unless it names one`() throws {
        var document = try StackDocument(
            """
            networks:
              back: { driver: overlay }
              own: { driver_opts: { com.docker.network.driver.mtu: "1300" } }
              proxy: { external: true, name: proxy }
            """
        )
        document.setNetworkMTU(1450)
        let networks = try #require(YAMLNode.read(document.text)?["networks"])
        let written = ["back", "default", "own", "proxy"].map {
            networks[$0]?["driver_opts"]?[StackDocument.mtuOption]?.text
        }
        #expect(written == ["1450", "1450", "1300", nil])
    }
}
