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

    @Test(arguments: [
        ("init: true", "depends_on: [web]", true), ("depends_on: [other]", "init: true", false),
        ("environment: { URL: 'http://other' }", "init: true", false), ("init: true", "expose: [9000]", false),
        ("init: true", "volumes: ['data:/data']", false),
    ])
    func `a service moves later only if no route seems to need it`(front: String, other: String, isLater: Bool) {
        let text = "services: { web: { image: a, \(front) }, other: { image: a, \(other) } }\nvolumes: { data: {} }"
        let result = checked(["compose.yaml": text], stack: "compose: compose.yaml, routes: { a.example: 'web:80' }")
        let found: [String?] = ["web", "other"].map {
            result[$0]?["deploy"]?["placement"]?["constraints"]?.items.first?.text
        }
        let expected: [String?] = [Labels.notLost, isLater ? Labels.notVacated : Labels.notLost]
        #expect(found == expected)
    }
}
