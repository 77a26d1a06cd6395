@testable import Estate
import Planning
import Testing

@testable import Operations

struct ExternalCheckTests {
    private func stack(_ name: String, networks: [String] = [], _ externals: [ExternalPart]) -> Stack {
        var stack = Stack(name: name, text: "")
        stack.networks = networks
        stack.externals = externals
        return stack
    }

    @Test func `a stack that needs a network nobody made is refused, and the refusal says how to make it`() {
        let stacks = [
            stack("blog", [ExternalPart(.network, "proxy"), ExternalPart(.secret, "token")]),
            stack("shop", [ExternalPart(.network, "shared"), ExternalPart(.network, "forum_default")]),
            stack("forum", networks: ["forum_default"], [ExternalPart(.network, "host")]),
        ]
        let refusals = ExternalCheck.refusals(stacks, there: ["network shared", "config token"], manager: "kestrel")
        #expect(refusals.keys.sorted() == ["blog"])
        #expect(refusals["blog"]?.what.hasSuffix("the network proxy, the secret token") == true)
        #expect(refusals["blog"]?.next?.contains("--driver overlay --attachable proxy") == true)
    }
}
