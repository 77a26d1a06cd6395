import Estate
import Testing

struct ProxyReloadLabelTests {
    @Test(arguments: [
        ("labels: { trivet.proxy-reload: off }", 0), ("labels: [trivet.proxy-reload=off]", 0),
        ("labels: [trivet.proxy-reload=never]", 1), ("deploy: { labels: [trivet.proxy-reload=off] }", 1),
    ])
    func `the label is accepted only where it turns reloads off`(keys: String, faults: Int) {
        let result = checked(["compose.yaml": "services: { web: { image: a, \(keys) } }"])
        #expect(result.faults.count == faults)
    }
}
