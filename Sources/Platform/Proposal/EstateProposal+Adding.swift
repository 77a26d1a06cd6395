import Estate
import Planning

/// Adds the new servers to the file of an existing estate.
extension EstateProposal {
    package var newHostNames: [String] { Array(hostNames.dropFirst(oldHosts.count)) }

    /// Returns the estate file with the new hosts, and with what the present ones need for them.
    ///
    /// - Throws: a ``Failure`` with the lines to add by hand, if the file's layout does not allow the edit.
    package func adding(to original: String) throws -> String {
        var text: String? = original
        for (index, host) in oldHosts.enumerated() {
            for field in missingFields(of: index, in: original) {
                text = text.flatMap { EstateText.expanding(host: host.name, in: $0) }
                    .flatMap { EstateText.appending(field.key, field.value, to: ["hosts", host.name], in: $0) }
            }
        }
        for index in servers.indices.dropFirst(oldHosts.count) {
            text = text.flatMap {
                EstateText.appending(hostNames[index], .mapping(fields(of: index)), to: ["hosts"], in: $0)
            }
        }
        if present?.network.privateRange == nil {
            text = text.flatMap { EstateText.adding(privateNetwork, at: ["network", "private"], to: $0) }
        }
        for client in strangers {
            text = text.flatMap { EstateText.adding(item: client, toListAt: ["network", "admin"], in: $0) }
        }
        guard let text else {
            let lines: [String] = servers.indices.map { "\(hostNames[$0]): \(YAMLValue.mapping(fields(of: $0)).flow)" }
            throw Failure(
                .refused,
                "the layout of the estate file does not allow the edit, so nothing was changed",
                words: lines.joined(separator: "\n"),
                next: "write these entries under `hosts`, and `private: \(privateNetwork.flow)` under `network`"
            )
        }
        return text
    }

    private func missingFields(of index: Int, in text: String) -> [YAMLValue.Entry] {
        let host: Host = oldHosts[index]
        let written: YAMLNode? = YAMLNode.read(text)?["hosts"]?[host.name]
        return fields(of: index).filter { field in
            guard field.key != "ssh", written?[field.key] == nil else { return false }
            return field.key != "public" || (host.server == nil && present?.publicAddresses(of: host).isEmpty == true)
        }
    }

    /// The operator's addresses, as the new servers see them, that their firewall would lock out.
    package var strangers: [String] {
        guard let present, present.network.ssh != .anywhere else { return [] }
        let clients: [String] = servers.dropFirst(oldHosts.count).compactMap(\.client)
        let unknown = clients.filter { client in
            !present.network.isAdmin(client) && !present.hosts.contains { $0.address == client }
        }
        return Set(unknown.map { IPv6Range("\($0)/64")?.description ?? $0 }).sorted()
    }
}
