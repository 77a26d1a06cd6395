import Estate
import Planning
import Platform
import Workspace

/// Implements `trivet host add`, which inspects servers and enters them into the estate file.
package struct HostAddition: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func add(_ logins: [String]) async throws {
        let (estate, text) = (try workspace.estate(), try workspace.text())
        let new: [String] = logins.filter { login in
            guard let host = estate.hosts.first(where: { $0.ssh == SSHTarget(remote: login) }) else { return true }
            say("\(login) is already the host \(host.name)")
            return false
        }
        guard !new.isEmpty else { return say("next: `trivet apply`") }
        let inspection = ServerInspection(directory: workspace.directory, dialogue: dialogue, programs: programs)
        var proposal = try await inspection.propose(estate.name, on: new, present: estate)
        let storage: YAMLNode? = YAMLNode.read(text)?["storage"]
        proposal.keepsLocalVolumes = (storage?["engine"] ?? storage)?.text == StorageEngine.directory.rawValue
        guard proposal.obstacles.isEmpty else { throw Failures(all: proposal.obstacles) }
        let edited: String = try proposal.adding(to: text)
        let reading = EstateReader.read(edited, file: workspace.file)
        guard let grown = reading.value else { throw InvalidEstate(faults: reading.faults) }
        try workspace.write(edited)
        say("added \(proposal.newHostNames.joined(separator: ", ")) to \(workspace.file)")
        for line in proposal.choices + remarks(on: grown, proposal) { say("    \(line)") }
        say("next: `trivet apply`, which shows what will be unavailable before it asks")
    }

    private func remarks(on estate: Estate, _ proposal: EstateProposal) -> [String] {
        var lines: [String] = proposal.strangers.map {
            "Your address \($0) joins `network.admin`, so that you can log in."
        }
        if estate.database?.engine == .mariadb, DatabaseEngine.usual(for: estate.hosts) == .galera {
            lines.append("MariaDB stays on one host, because the file says so. Remove `mariadb` there to replicate it.")
        }
        if let acme = estate.edge.acme, !acme.managesRecords {
            let addresses: [String] = estate.hosts.suffix(proposal.newHostNames.count).flatMap(estate.publicAddresses)
            lines.append(
                "After the apply, add \(addresses.joined(separator: " and ")) to the DNS records of your routes."
            )
        }
        return lines
    }
}
