import Engines
import Foundation
import Testing

@testable import Migration

struct AdoptedContainerTests {
    private static let id = "sha256:" + String(repeating: "b", count: 64)

    private static func decisions(_ edit: (inout OldServer) -> Void) throws -> [MoveDecision] {
        let adoption = try AdoptionTests.adopted { _, old in edit(&old) }
        return try NginxSiteTests.plan(of: adoption).openDecisions
    }

    private static func proxyDecisions(_ rules: String) throws -> [String] {
        let front = "location / { proxy_pass http://app; proxy_set_header Host $host; }"
        let dump = NginxSiteTests.dump(front + rules, http: "upstream app { server 127.0.0.1:8001; }")
        let adoption = try AdoptionTests.adopted { _, old in old.found["web"] = ["nginx": dump] }
        #expect(adoption.entries.flatMap(\.routes) == ["wiki.example"])
        return try NginxSiteTests.plan(of: adoption).openDecisions.filter { $0.name.hasPrefix("nginx") }.map(\.text)
    }

    @Test func `a site that nginx only proxies becomes a route without a decision`() throws {
        #expect(try Self.proxyDecisions("client_max_body_size 16M;").isEmpty)
    }

    @Test(arguments: [
        ("location /admin { return 404; }", "`location /admin`"),
        ("location /v1/ { proxy_pass http://app/v2/; }", "`location /v1/`"),
        ("proxy_set_header X-Key hidden;", "`proxy_set_header X-Key`"), ("unknown_module on;", "`unknown_module`"),
    ])
    func `each directive that a route loses is a decision with its file and line`(rule: String, shown: String) throws {
        let texts = try Self.proxyDecisions(rule)
        #expect(texts.count == 1)
        #expect(texts.joined().hasPrefix("\(shown) at /etc/nginx/sites-enabled/wiki:4"))
    }

    @Test(arguments: [false, true])
    func `an image of Docker 29 is copied unless its registry has the digest`(isPublished: Bool) {
        let name = "shop-web@\(Self.id)"
        let container: JSONValue = ["Image": .string(Self.id), "Config": ["Image": "shop-web"]]
        let image: JSONValue = ["Id": .string(Self.id), "RepoDigests": [.string(name)]]
        let old = OldServer(found: ["docker": ["published": isPublished ? name : ""]])
        let service = OldService(container: container, image: image, on: old)
        #expect(service.localImage == (isPublished ? nil : Self.id))
        #expect(service.image == (isPublished ? name : "shop-web"))
    }

    @Test func `a Discourse is recognised although its image has the same variables`() {
        let both: JSONValue = ["Config": ["Env": ["DISCOURSE_HOSTNAME=talk.example"]]]
        #expect(OldService(container: both, image: both, on: OldServer()).discourseHostName == "talk.example")
    }

    @Test(arguments: ["ceph", "ext4"])
    func `a Swarm service on other nodes moves only if its paths are on shared storage`(fileSystem: String) throws {
        let services = """
            [{"Spec": {"Name": "web", "Mode": {"Replicated": {"Replicas": 2}}, "TaskTemplate": {"ContainerSpec": {
            "Image": "web:1", "Mounts": [{"Type": "bind", "Source": "/mnt/www", "Target": "/www", "ReadOnly": true}]}}}}]
            """
        let old = OldServer(found: ["docker": ["services": services], "filesystem": ["/mnt/www": fileSystem]])
        let service = try #require(OldService.all(of: old).first)
        #expect((service.obstacle == nil) == (fileSystem == "ceph"))
        #expect(service.mounts.map(\.path) == ["/mnt/www"])
        #expect(service.mounts.map(\.isReadOnly) == [true])
    }

    @Test func `a volume is never copied from a path that is empty once its container stops`() {
        func service(options: String) -> OldService {
            let old = OldServer(found: ["docker": ["volumes": #"[{"Name": "data", "Options": \#(options)}]"#]])
            let mount: JSONValue = ["Name": "data", "Source": "/var/lib/docker/volumes/data/_data"]
            return OldService(container: ["Mounts": [mount]], image: .null, on: old)
        }
        #expect(service(options: #"{"o": "bind", "device": "/mnt/data"}"#).mounts.map(\.path) == ["/mnt/data"])
        #expect(service(options: #"{"type": "nfs", "device": ":/data"}"#).obstacle?.contains("unmounts") == true)
        #expect(service(options: "null").obstacle == nil)
    }

    @Test func `files that a container wrote outside its volumes are a decision`() throws {
        let changed = "/data\n/tmp\n/tmp/a\n/var\n/var/invoices\n/var/invoices/1"
        let all = try Self.decisions { $0.found["changed"] = ["wiki-web-1": changed] }
        let text = all.filter { $0.name == "unsaved-web" }.map(\.text).joined()
        #expect(text.contains("in /var/invoices. "))
    }

    @Test func `a unit that would start the old containers again is a decision`() throws {
        let units = ["wiki.service": "WorkingDirectory=/opt/wiki", "other.service": "WorkingDirectory=/opt/wiki2"]
        let names = try Self.decisions { $0.found["docker-unit"] = units }.map(\.name)
        #expect(names.filter { $0.hasPrefix("unit-") } == ["unit-wiki"])
    }

    @Test func `an application without routes on a server with a tunnel asks for them`() throws {
        let all = try Self.decisions { old in
            old.found["web"] = nil
            old.found["host"]?["ports"] = "cloudflared 20241"
        }
        #expect(all.map(\.name).contains("tunnel"))
    }

    @Test func `a container keeps the server's database that a mounted settings file names`() throws {
        let adoption = try AdoptionTests.adopted { container, old in
            container["Config"]["Env"] = ["PATH=/bin"]
            container["HostConfig"]["ExtraHosts"] = ["host.docker.internal:host-gateway"]
            old.found["settings"] = ["/opt/wiki/data": "/opt/wiki/data/config.py"]
            old.found["file"]?["/opt/wiki/data/config.py"] = "URI = 'mysql://wiki:123456@host.docker.internal/wiki?a=b'"
        }
        #expect(try NginxSiteTests.plan(of: adoption).databases == ["wiki"])
        #expect(adoption.files["stacks/wiki/compose.yaml"]?.contains("host.docker.internal:host-gateway") == true)
    }
}
