import Estate
import TestSupport
import Testing

@Suite struct `A mounted private key` {
    private static let key = "-----BEGIN OPENSSH PRIVATE KEY-----\nc3Vu\n-----END OPENSSH PRIVATE KEY-----\n"

    private func web(_ keys: String, _ rest: String = "", file: String = Self.key) -> CheckResult {
        checked(["compose.yaml": "services:\n  web: { image: a, \(keys) }\n\(rest)", "key": file])
    }

    @Test(arguments: [
        ["tty: true", "/etc/ssh/ssh_host_ed25519_key", "0 400"], ["user: root", "/root/.ssh/id_rsa", "0 400"],
        ["user: '33:34'", "/tls.key", "33 400"], ["tty: true", "/tls.key", "- 444"],
        ["user: '0'", "/tls.key", "- 444"], ["user: git", "/etc/ssh/ssh_host_ed25519_key", "- 444"],
    ])
    func `becomes a secret that its reader can still read`(row: [String]) throws {
        let service = try #require(web("\(row[0]), volumes: ['./key:\(row[1]):ro']")["web"])
        let mount = try #require(service["secrets"]?.items.first)
        let mode: Int = Int(mount["mode"]?.text ?? "") ?? 0
        let owner: String = mount["uid"]?.text ?? "-"
        #expect("\(owner) \(String(mode, radix: 8))" == row[2])
        #expect(mount["target"]?.text == row[1])
        #expect(service["configs"]?.items.count == nil)
    }

    @Test func `gets a warning if it is a plain file, unlike a certificate`() {
        func warns(_ result: CheckResult) -> Bool { result.notes.contains { $0.text.contains("in plain text") } }
        #expect(warns(web("volumes: ['./key:/key']")))
        #expect(warns(web("secrets: [key]", "secrets: { key: { file: ./key } }")))
        let certificate = "-----BEGIN CERTIFICATE-----\nc3Vu\n-----END CERTIFICATE-----\n"
        #expect(!warns(web("volumes: ['./key:/key']", file: certificate)))
    }
}
