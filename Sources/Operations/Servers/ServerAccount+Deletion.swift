import AgentAPI
import Estate
import Planning
import Platform
import Systems

extension ServerAccount {
    /// Deletes a server that the estate no longer needs, or a public address without a server.
    ///
    /// - Parameter confirm: the value of `--confirm`, which repeats the name to skip the prompt.
    package func delete(named name: String, confirm: String?) async throws {
        if let address = try await spareAddresses().first(where: { $0.address == name }) {
            say("  - the public address \(name): another customer may get it")
            try requireName(name, given: confirm)
            try await cloud.delete(address)
            return say("\(name) is deleted.")
        }
        let all = try await servers().filter(\.isOwn)
        guard let server = all.first(where: { $0.name == name || $0.host == name }) else {
            throw Failure.unknown(
                "the estate has no server",
                [name],
                among: all.map(\.name),
                listing: "trivet server list"
            )
        }
        if let need = try await need(of: server) {
            throw Failure(
                .refused,
                "the estate still needs \(server.name): \(need)",
                next:
                    "remove its host from the estate file, run `trivet apply`, and wait until `trivet status` reports no problems"
            )
        }
        say(
            "  - \(server.name), with its disk, \(server.volumes.count) volume(s) and its public address: all their data will be lost permanently"
        )
        try requireName(name, given: confirm)
        try await delete(server)
        say("\(server.name) is deleted.")
    }

    private func requireName(_ name: String, given confirm: String?) throws {
        let typed =
            confirm ?? (dialogue.isInteractive ? dialogue.ask("Type its name, \(name), to delete it:") : nil)
        guard typed != name else { return }
        throw Failure(
            .declined,
            "nothing was deleted",
            next: dialogue.isInteractive ? nil : "add --confirm \(name)"
        )
    }

    private func need(of server: CloudServer) async throws -> String? {
        let isIt = { (host: Host) in
            host.name == server.host || host.address == server.privateAddress
                || "\(host.ssh)".hasSuffix("@\(server.address ?? "")")
        }
        if let host = estate.hosts.first(where: isIt) { return "it is the host \(host.name)" }
        guard server.entered != nil, !server.name.hasPrefix("image.of.") else { return nil }
        let status = try await agents.status()
        let members = status.hosts.map(\.address) + status.hosts.compactMap(\.swarm).flatMap(\.nodes).map(\.address)
        if members.contains(where: { $0 == server.privateAddress }) {
            return "the other hosts still list it as a member"
        }
        if let refusal = status.storage?.refusal { return refusal }
        guard status.storage?.isCeph == true else { return nil }
        let report = try await agents.get(
            StorageAPI.estate,
            within: 30
        )
        return report.disks.contains { $0.host == server.host } ? "Ceph still has its disks" : nil
    }
}
