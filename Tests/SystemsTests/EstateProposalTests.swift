import Estate
import Planning
import Platform
import Testing

@Suite struct `The estate that init proposes` {
    /// Returns what a rented Debian server with one disk reports, after the given lines, which take precedence. A bar
    /// stands for a tab.
    private func server(_ number: Int, _ lines: String..., isLocal: Bool = false) throws -> ServerSurvey {
        let usual = [
            "system|id=debian|release=trixie|name=Debian 13",
            "machine|hostname=debian|processor=amd64|kilobytes=8000000",
            "machine|room=ext4 \(2 << 30) \(150 << 30)",
            "connection|client=198.51.100.7|server=203.0.113.\(number)|port=22",
            "address|interface=eth0|range=203.0.113.\(number)/32", "route|interface=eth0|range=default",
            "key|text=key\(number)",
        ]
        let login = try #require(isLocal ? SSHTarget.local : SSHTarget(remote: "root@203.0.113.\(number)"))
        return ServerSurvey(login: login, output: (lines + usual).joined(separator: "\n").replacing("|", with: "\t"))
    }

    private func proposal(_ servers: [ServerSurvey]) -> EstateProposal {
        EstateProposal(name: "weather", servers: servers, reached: servers.map(\.attachments))
    }

    private func estate(_ servers: [ServerSurvey]) throws -> Estate {
        let proposal = proposal(servers)
        #expect(proposal.obstacles == [])
        let reading = EstateReader.read(proposal.text, file: "trivet.yaml")
        return try #require(reading.value, "\(reading.faults)")
    }

    /// Returns the estate file after `trivet host add` for the servers that it lacks.
    private func adding(_ servers: [ServerSurvey], to text: String) throws -> (text: String, estate: Estate) {
        let present = try #require(EstateReader.read(text, file: "trivet.yaml").value)
        let proposal = EstateProposal(
            name: "weather",
            servers: servers,
            reached: servers.map(\.attachments),
            present: present
        )
        #expect(proposal.obstacles == [])
        let edited = try proposal.adding(to: text)
        let reading = EstateReader.read(edited, file: "trivet.yaml")
        return (edited, try #require(reading.value, "\(edited)\(reading.faults)"))
    }

    @Test func `gives a single server the address that it keeps when it grows`() throws {
        let grown = try adding([server(1, "estate"), server(2), server(3)], to: proposal([try server(1)]).text).estate
        #expect(grown.hosts.map(\.name) == ["host1", "host2", "host3"])
        #expect(grown.hosts[0].address == (try estate([server(1)])).hosts[0].address)
        #expect(grown.storage.engine == .ceph)
    }

    @Test(arguments: [
        "hosts:\n  box: root@203.0.113.1 # mine\n\n# the rest\nedge: acme",
        "hosts:\r\n    box:   # mine\r\n        ssh: 'root@203.0.113.1'\r\n# the rest\r\n",
        "hosts: { box: \"root@203.0.113.1\" } # mine\n# the rest\n",
        "hosts: {\n  box: { ssh: root@203.0.113.1, labels: { a: '}' } }, # mine }\n}\n# the rest\nnetwork:\n  open: [25]\n",
        "# the rest\nhosts:\n  box: local # mine",
    ])
    func `adds hosts at the end in any layout, and keeps the comments`(hosts: String) throws {
        let (text, estate) = try adding(
            [server(1, "estate", isLocal: hosts.contains("local")), server(2), server(3)],
            to: "estate: weather\n" + hosts
        )
        #expect(estate.hosts.map(\.name) == ["box", "host2", "host3"])
        #expect(estate.hosts.map(\.fileBytes) == [75 << 30, 75 << 30, 75 << 30])
        #expect(estate.network.isMesh && estate.network.isAdmin("198.51.100.7"))
        #expect(text.contains("# mine") && text.contains("# the rest"))
    }

    @Test func `adds a second, a third and a fourth host one by one`() throws {
        let servers = try (1...4).map { try server($0, "address|interface=ens10|range=10.0.0.\($0)/24") }
        var text = proposal([servers[0]]).text
        var engines: [StorageEngine] = []
        for count in 2...4 {
            let grown = try adding(Array(servers.prefix(count)), to: text)
            #expect(grown.estate.hosts.map(\.endpoint) == (1...count).map { "10.0.0.\($0)" })
            engines.append(grown.estate.storage.engine)
            text = grown.text
        }
        #expect(engines == [.directory, .ceph, .ceph])
    }

    @Test func `refuses a server outside the network that the present hosts share`() throws {
        let text =
            "estate: weather\nnetwork: { private: 10.0.0.0/24 }\nhosts: { a: { ssh: root@203.0.113.1, address: 10.0.0.1 } }"
        let present = EstateReader.read(text, file: "trivet.yaml").value
        let proposal = EstateProposal(
            name: "weather",
            servers: [try server(1), try server(2)],
            reached: [[], []],
            present: present
        )
        #expect(proposal.obstacles.map(\.host) == ["root@203.0.113.2"])
    }

    @Test func `has files of one size and a mesh for plain servers`() throws {
        let estate = try estate([server(1), server(2), server(3, "machine|room=xfs \(2 << 30) \(70 << 30)")])
        #expect(estate.hosts.map(\.name) == ["host1", "host2", "host3"])
        #expect(estate.hosts.map(\.fileBytes) == [35 << 30, 35 << 30, 35 << 30])
        #expect(estate.network.isMesh)
        #expect(estate.edge.acme != nil)
    }

    @Test func `prefers an empty disk, and encrypts even a cloud's private network`() throws {
        let servers = try (1...3).map {
            try server(
                $0,
                "machine|hostname=web\($0).example",
                "device|state=empty|bytes=\(40 << 30)|path=/dev/disk/by-id/scsi-\($0)",
                "address|interface=ens10|range=10.0.0.\($0)/32",
                "route|interface=ens10|range=10.0.0.0/16"
            )
        }
        let estate = try estate(servers)
        #expect(estate.hosts.map(\.name) == ["web1", "web2", "web3"])
        #expect(estate.hosts[1].disks == ["/dev/disk/by-id/scsi-2"] && estate.hosts[1].fileBytes == nil)
        #expect(estate.network.isMesh && estate.meshEndpoints?["web2"] == "10.0.0.2")
        #expect(estate.publicAddresses == ["203.0.113.1", "203.0.113.2", "203.0.113.3"])
    }

    @Test func `admits SSH with keys from anywhere, and shows how to narrow that`() throws {
        let text = proposal([try server(1)]).text
        #expect(try estate([server(1)]).network.ssh == .anywhere)
        let narrowed = text.replacing("ssh: anywhere", with: "ssh: admin")
        let network = EstateReader.read(narrowed, file: "trivet.yaml").value?.network
        #expect(network?.ssh == .admin && network?.isAdmin("198.51.100.7") == true)
    }

    @Test func `names each disk that Ceph does not get`() throws {
        let disks = [
            "device|state=ephemeral|bytes=\(75 << 30)|path=/dev/nvme1n1",
            "device|state=used|bytes=\(40 << 30)|path=/dev/sdb|contents=ext4",
            "device|state=empty|bytes=\(2 << 30)|path=/dev/sdc",
        ]
        let said = proposal(try [server(1, disks.joined(separator: "\n")), server(2), server(3)]).choices.joined()
        for words in ["/dev/nvme1n1 (75 GiB), which may be erased", "(ext4)", "sdc (2 GiB)", "trivet host wipe"] {
            #expect(said.contains(words), "\(said)")
        }
    }

    @Test func `is refused for a server without IPv4`() throws {
        let login = try #require(SSHTarget(remote: "root@[2001:db8::1]"))
        let obstacles = proposal([ServerSurvey(login: login, output: "system\tid=debian\trelease=trixie")]).obstacles
        #expect(obstacles.first?.what.contains("no IPv4 route") == true)
    }

    @Test func `takes neither Docker's network nor a VPN for the private one, and avoids the VPN's range`() throws {
        let servers = try (1...3).map {
            try server(
                $0,
                "address|interface=docker0|range=172.17.0.1/16",
                "address|interface=wg0|range=10.78.0.\($0)/24",
                "tunnel|interface=wg0"
            )
        }
        let network = try estate(servers).network
        #expect(network.isMesh && network.privateRange == AddressRange("10.79.0.0/16"))
    }

    @Test func `trusts a private address only if the server's own key responds there`() throws {
        let server = try server(1, "address|interface=ens10|range=10.0.0.1/24")
        #expect(server.attachments(confirmedBy: "key\taddress=10.0.0.1\ttext=another").isEmpty)
        #expect(server.attachments(confirmedBy: "key\taddress=10.0.0.1\ttext=key1").count == 1)
    }

    @Test func `needs no Ceph for one server`() throws {
        let estate = try estate([server(1, "machine|room=btrfs 1 1")])
        #expect(estate.hosts[0].fileBytes == nil && estate.storage.engine == .directory)
    }

    @Test(arguments: [
        ("system|id=ubuntu|release=noble|name=Ubuntu 24.04", "runs Ubuntu 24.04"), ("estate", "already belongs"),
        ("machine|room=btrfs 1 \(500 << 30)", "neither ext4 nor XFS"),
        ("machine|room=ext4 1 \(12 << 30)", "only 12 GiB free"),
        ("machine|processor=arm64", "different processors"),
    ])
    func `is refused for a server that cannot take part`(line: String, words: String) throws {
        let obstacles = proposal(try [server(1), server(2), server(3, line)]).obstacles
        #expect(obstacles.count == 1 && obstacles[0].description.contains(words), "\(obstacles)")
    }

    @Test func `is refused for a server that is named twice`() throws {
        #expect(proposal(try [server(1), server(1)]).obstacles.first?.description.contains("the same server") == true)
    }
}
