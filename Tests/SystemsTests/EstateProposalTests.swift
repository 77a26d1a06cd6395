import Estate
import Planning
import Platform
import Testing

@Suite struct `The estate that init proposes` {
    /// Returns what a rented Debian server with one disk reports, after the given lines, which take precedence.
    private func server(_ number: Int, _ lines: String...) throws -> ServerSurvey {
        let usual = [
            "system debian trixie", "name Debian 13", "hostname debian", "processor amd64", "memory 8000000",
            "room ext4 \(2 << 30) \(150 << 30)", "connection 198.51.100.7 50000 203.0.113.\(number) 22",
            "address eth0 203.0.113.\(number)/32", "route eth0 default", "key key\(number)",
        ]
        let login = try #require(SSHTarget(remote: "root@203.0.113.\(number)"))
        return ServerSurvey(login: login, output: (lines + usual).joined(separator: "\n"))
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

    @Test func `has files of one size and a mesh for plain servers`() throws {
        let estate = try estate([server(1), server(2), server(3, "room xfs \(2 << 30) \(70 << 30)")])
        #expect(estate.hosts.map(\.name) == ["host1", "host2", "host3"])
        #expect(estate.hosts.map(\.fileBytes) == [35 << 30, 35 << 30, 35 << 30])
        #expect(estate.network.isMesh)
        #expect(estate.edge.acme != nil)
    }

    @Test func `prefers an empty disk, and encrypts even a cloud's private network`() throws {
        let servers = try (1...3).map {
            try server(
                $0,
                "hostname web\($0).example",
                "device \(40 << 30) /dev/disk/by-id/scsi-\($0)",
                "address ens10 10.0.0.\($0)/32",
                "route ens10 10.0.0.0/16"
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
            "skipped \(75 << 30) /dev/nvme1n1 may be erased when the server stops",
            "skipped \(40 << 30) /dev/sdb is not empty (ext4)", "device \(2 << 30) /dev/sdc",
        ]
        let said = proposal(try [server(1, disks.joined(separator: "\n")), server(2), server(3)]).choices.joined()
        for words in ["/dev/nvme1n1 (75 GiB), which may be erased", "(ext4)", "sdc (2 GiB)", "trivet host wipe"] {
            #expect(said.contains(words), "\(said)")
        }
    }

    @Test func `is refused for a server without IPv4`() throws {
        let login = try #require(SSHTarget(remote: "root@[2001:db8::1]"))
        let obstacles = proposal([ServerSurvey(login: login, output: "system debian trixie")]).obstacles
        #expect(obstacles.first?.what.contains("no IPv4 route") == true)
    }

    @Test func `takes neither Docker's network nor a VPN for the private one, and avoids the VPN's range`() throws {
        let servers = try (1...3).map {
            try server($0, "address docker0 172.17.0.1/16", "address wg0 10.78.0.\($0)/24", "tunnel wg0")
        }
        let network = try estate(servers).network
        #expect(network.isMesh && network.privateRange == AddressRange("10.79.0.0/16"))
    }

    @Test func `trusts a private address only if the server's own key responds there`() throws {
        let server = try server(1, "address ens10 10.0.0.1/24")
        #expect(server.attachments(confirmedBy: "10.0.0.1 another").isEmpty)
        #expect(server.attachments(confirmedBy: "10.0.0.1 key1").count == 1)
    }

    @Test func `needs neither Ceph nor a network for one server`() throws {
        let estate = try estate([server(1, "room btrfs 1 1")])
        #expect(estate.hosts[0].fileBytes == nil && !estate.network.isMesh)
    }

    @Test(arguments: [
        ("system ubuntu noble\nname Ubuntu 24.04", "runs Ubuntu 24.04"), ("estate yes", "already belongs"),
        ("room btrfs 1 \(500 << 30)", "neither ext4 nor XFS"), ("room ext4 1 \(12 << 30)", "only 12 GiB free"),
        ("processor arm64", "different processors"),
    ])
    func `is refused for a server that cannot take part`(line: String, words: String) throws {
        let obstacles = proposal(try [server(1), server(2), server(3, line)]).obstacles
        #expect(obstacles.count == 1 && obstacles[0].description.contains(words), "\(obstacles)")
    }

    @Test func `is refused for a server that is named twice`() throws {
        #expect(proposal(try [server(1), server(1)]).obstacles.first?.description.contains("the same server") == true)
    }
}
