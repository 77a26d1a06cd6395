import Estate
import Testing

@Suite struct SSHFormsTests {
    private func read(host: String, admin: String = "[]") -> Reading<Estate> {
        EstateReader.read(
            "estate: weather\nhosts:\n  box: \(host)\nnetwork: { admin: \(admin) }\n",
            file: "trivet.yaml"
        )
    }

    @Test(arguments: [
        ("root@[2001:db8::11]", SSHTarget.remote(user: "root", host: "2001:db8::11", port: nil)),
        ("root@2001:db8::12", .remote(user: "root", host: "2001:db8::12", port: nil)),
        ("[2001:db8::11]:2222", .remote(user: nil, host: "2001:db8::11", port: 2222)),
        ("box:2222", .remote(user: nil, host: "box", port: 2222)),
    ])
    func `a login may name an IPv6 address`(text: String, target: SSHTarget) {
        #expect(read(host: "\"\(text)\"").value?.hosts.first?.ssh == target)
        #expect(read(host: "\"\(target)\"").value?.hosts.first?.ssh == target)
    }

    @Test(arguments: ["root@[2001:db8::11", "[2001:db8::11]:0", "[2001:db8::11]x", "-o@::1", "[box]", "2001:db8:::1"])
    func `a malformed IPv6 login is refused`(text: String) {
        #expect(read(host: "\"\(text)\"").faults.count == 1)
    }

    @Test func `a port key is answered with the right form`() {
        let faults = read(host: "{ ssh: root@203.0.113.13, port: 2222 }").faults
        #expect(faults.map(\.remedy) == ["include the port in the login, such as `ssh: root@203.0.113.11:2222`"])
    }

    @Test func `admin takes ranges of both families`() throws {
        let network = try #require(read(host: "box", admin: #"["2001:DB8:7:0f::9/52", 198.51.100.7]"#).value?.network)
        #expect(network.adminRanges == ["198.51.100.7", "2001:db8:7::/52"])
        #expect(network.isAdmin("2001:db8:7:fff::1"))
        #expect(network.isAdmin("198.51.100.7"))
        #expect(!network.isAdmin("2001:db8:7:1000::1"))
        #expect(!network.isAdmin("198.51.100.8"))
    }

    @Test(arguments: ["2001:db8::/129", "2001:db8::/", "fe80::1%eth0", "2001:db8::/64/1"])
    func `a malformed admin range is refused`(text: String) {
        #expect(read(host: "box", admin: "[\"\(text)\"]").faults.count == 1)
    }
}
