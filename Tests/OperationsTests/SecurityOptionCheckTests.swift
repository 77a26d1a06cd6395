@testable import Estate
import FoundationEssentials
import Planning
import Systems
import Testing

@testable import Operations

struct SecurityOptionCheckTests {
    /// Plans a service with `no-new-privileges`, whose configuration is `old` without that option.
    private func check(release: String, running: String?) throws -> (check: SecurityOptionCheck, stack: Stack) {
        var security = SecurityOptions()
        security.forbidsNewPrivileges = true
        var settings = ContainerSettings()
        settings.security = security
        var service = Stack.Service(name: "web", image: "a", replicas: 1, configuration: "old+secure")
        service.containerSettings = settings
        let design = Design(
            estate: Estate(name: "tern", hosts: [Host(name: "box", ssh: .local, address: "")]),
            facts: ["box": Facts(hostname: "box", release: release)],
            stacks: [Stack(name: "site", text: "", services: [service])],
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        let stack = try #require(SecurityOptionCheck.stacks(fitting: design).first)
        var observed = Stack.Observed(services: [])
        if let running {
            observed.services = [Stack.Observed.Service(name: "web", image: "a", replicas: 1, configuration: running)]
        }
        let json = String(decoding: try JSONEncoder().encode(observed), as: UTF8.self)
        let items = [Item(StacksSystem.name, .stack(stack))]
        return (SecurityOptionCheck(items, [Observation(json: json)], in: design), stack)
    }

    @Test func `a new service is refused on Debian 12`() throws {
        let result = try check(release: "bookworm", running: nil).check
        #expect(result.refusals["site"]?.next?.contains("upgrade box to Debian 13") == true)
        #expect(result.obstacles.isEmpty)
    }

    @Test func `a service that runs there without the option stays as it is, with a warning`() throws {
        let (result, stack) = try check(release: "bookworm", running: "old")
        #expect(result.refusals.isEmpty && result.obstacles.isEmpty)
        #expect(result.warnings.count == 1)
        #expect(stack.services.map(\.configuration) == ["old"])
    }

    @Test func `a service never loses the option to a host with Debian 12`() throws {
        let result = try check(release: "bookworm", running: "old+secure").check
        #expect(result.obstacles.count == 1)
    }

    @Test func `a service gets the option once its hosts run Debian 13`() throws {
        let (result, stack) = try check(release: "trixie", running: "old")
        #expect(result.refusals.isEmpty && result.obstacles.isEmpty && result.warnings.isEmpty)
        #expect(stack.services.map(\.configuration) == ["old+secure"])
        #expect(stack.services[0].containerSettings?.security != nil)
    }
}
