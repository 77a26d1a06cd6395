import Estate
import Hosts
import Planning
import TestSupport
import Testing
import Trust

@testable import Operations

@Suite(.patientTimeouts) struct OperatorFilesTests {
    @Test func `a list of recipients that was written by hand keeps its keys and comments`() {
        var recipients = Recipients("# the office\r\nage1first\r\n\r\nage1second")
        recipients.set(.init(name: "ann", ageKey: "age1second", sshKey: "ssh-ed25519 AAAA"))
        #expect(
            recipients.text == "# the office\nage1first\n\n# operator: ann\n# ssh-key: ssh-ed25519 AAAA\nage1second\n"
        )
        #expect(Recipients(recipients.text) == recipients)
        recipients.remove(ageKey: "age1second")
        #expect(recipients.text == "# the office\nage1first\n\n")
    }

    @Test(arguments: [
        "network: { admin: [] }", "network: { admin: [10.0.0.1] } # mine", "network:\n  admin:\n    - 10.0.0.1 # mine",
        "network:\n  admin:\n  - 10.0.0.1", "network:\n  private: wireguard", "",
    ])
    func `an address joins the list of admins in any layout`(network: String) throws {
        let text = "estate: a\n\(network)\n"
        let extended = try #require(EstateText.adding(item: "2001:db8::/56", toListAt: ["network", "admin"], in: text))
        #expect(extended.contains("2001:db8::/56"))
        #expect(["10.0.0.1", "# mine"].allSatisfy { extended.contains($0) == text.contains($0) })
    }

    @Test func `only a single public key is accepted, and a private one is never quoted`() async throws {
        let files = try ScratchDirectory()
        try await Shell.check(Command("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "a b", "-f", files["id"]]))
        let key = try await PublicSSHKey(files["id.pub"])
        #expect(try await PublicSSHKey(key.text + " other\r\n") == key)
        for bad in [
            files["id"], "\(key.text)\n\(key.text)", "command=\"id\" \(key.text)", String(key.text.dropLast(8)), "",
        ] {
            let failure = await #expect(throws: Failure.self) { try await PublicSSHKey(bad) }
            #expect(failure?.kind == .invalid && failure?.words == nil)
        }
    }
}
