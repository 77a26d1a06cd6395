import Foundation
import Testing

@testable import Hosts

struct SSHServerTests {
    @Test func `the operator's connection is found behind sudo`() throws {
        let root = "/tmp/trivet-processes-\(UUID().uuidString.prefix(8))"
        defer { try? FileManager.default.removeItem(atPath: root) }
        let files = [
            "self/environ": "SUDO_USER=debian\0", "self/status": "Name:\ttrivet\nPPid:\t7\n",
            "7/environ": "HOME=/home/debian\0SSH_CONNECTION=fe80::1%eth0 50000 fe80::2%eth0 2222\0",
            "9/environ": "TERM=linux\0", "9/status": "PPid:\t0\n",
        ]
        for (path, text) in files { try HostFile.write("\(root)/\(path)", Array(text.utf8), owner: nil, group: nil) }
        #expect(SSHServer.connection(processes: root) == SSHServer.Connection(client: "fe80::1", serverPort: 2222))
        #expect(SSHServer.connection(of: "9", processes: root) == nil)
    }

    @Test func `the ports of sshd and of its socket are read`() {
        let lines = [
            "port 22", "listenaddress [::]:2222", "listenaddress 0.0.0.0:2201", "maxstartups 10:30:100",
            "Listen=[::]:443 (Stream)",
        ]
        #expect(SSHServer.ports(in: lines) == [2222, 2201, 443])
    }

    @Test func `only the host's own refusal shows that the firewall admits SSH`() {
        #expect(SSHFailure.isRefusedLogin("root@box: Permission denied (publickey)."))
        #expect(
            !SSHFailure.isRefusedLogin(
                "me@jump: Permission denied (publickey).\nConnection closed by UNKNOWN port 65535"
            )
        )
        #expect(!SSHFailure.isRefusedLogin("ssh: connect to host box port 22: Permission denied"))
    }
}
