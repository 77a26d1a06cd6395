import Estate
import TestSupport
import Testing

struct FailoverTests {
    @Test(arguments: [
        ("init: true", true), ("volumes: ['data:/data']", true), ("volumes: ['/srv/data:/data']", false),
        ("ports: ['25:25']", false),
        ("deploy: { update_config: { order: stop-first } }", false), ("deploy: { mode: global }", false),
        ("restart: 'no'", false),
    ])
    func `only a service that may run twice, or writes behind the fence, leaves a marked host`(
        keys: String,
        leaves: Bool
    ) {
        let result = checked(["compose.yaml": "services: { web: { image: a, \(keys) } }\nvolumes: { data: {} }"])
        #expect(result.faults.isEmpty)
        #expect(
            result["web"]?["deploy"]?["placement"]?["constraints"]?.items.first?.text == (leaves ? Labels.notLost : nil)
        )
    }
}
