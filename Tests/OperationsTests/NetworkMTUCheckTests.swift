@testable import Estate
import Testing

@testable import Operations

struct NetworkMTUCheckTests {
    @Test func `the plan warns of each network in use that lacks the MTU`() {
        var stack = Stack(name: "site", text: SealedText(""))
        stack.networks = ["site_default", "site_back"]
        stack.externals = [ExternalPart(.network, "shared")]
        let warnings = NetworkMTUCheck.warnings(
            for: [stack],
            lacking: ["site_default", "shared", "ingress"],
            mtu: 1450
        )
        #expect(warnings.count == 2)
        #expect(warnings.first?.contains("site_default") == true)
        #expect(warnings.first?.contains("without the stack site") == true)
        #expect(warnings.last?.hasSuffix("`--opt com.docker.network.driver.mtu=1450`.") == true)
    }
}
