import Engines
@testable import Estate
import Testing

@testable import Hosts

struct ContainerSettingsTests {
    @Test func `a service's spec gains its settings and keeps the rest`() {
        var security = SecurityOptions()
        security.forbidsNewPrivileges = true
        security.seccomp = .custom
        security.seccompProfile = "{}"
        security.disablesAppArmor = true
        var settings = ContainerSettings()
        settings.groups = ["44"]
        settings.dnsOptions = ["ndots:1"]
        settings.security = security
        var service = Stack.Service(name: "web", image: "a", replicas: 1, configuration: "")
        service.containerSettings = settings
        let stack = Stack(name: "site", text: "", services: [service])
        var spec: JSONValue = ["Name": "site_web"]
        spec["TaskTemplate"]["ContainerSpec"]["DNSConfig"]["Search"] = ["example.org"]

        let task: JSONValue = stack.addingSettings(to: spec)["TaskTemplate"]
        let resolver: JSONValue = ["Search": ["example.org"], "Options": ["ndots:1"]]
        let seccomp: JSONValue = ["Mode": "custom", "Profile": "e30="]
        let privileges: JSONValue = ["NoNewPrivileges": true, "Seccomp": seccomp, "AppArmor": ["Mode": "disabled"]]
        let expected: JSONValue = ["Groups": ["44"], "DNSConfig": resolver, "Privileges": privileges]
        #expect(task["ContainerSpec"] == expected)
        #expect(SecurityOptions(task: task).names == security.names)

        spec["Name"] = "site_db"
        #expect(stack.addingSettings(to: spec) == spec)
    }
}
