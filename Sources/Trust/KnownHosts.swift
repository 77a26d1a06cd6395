package import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization

/// `known_hosts` beside the estate: the SSH host keys that are pinned.
package struct KnownHosts: Sendable {
    /// A key as a host offers it.
    package struct Offer: Sendable, Equatable, Codable {
        package var host: String
        /// Lines for `known_hosts`.
        package var lines: [String]
        /// `256 SHA256:… (ED25519)`, as `ssh-keygen -l` prints it on the machine itself.
        package var fingerprints: [String]
    }

    package let path: String
    private let directory: String

    package init(directory: String) {
        self.directory = directory
        path = "\(directory)/known_hosts"
    }

    /// The algorithms of each type of host key. A connection shows only one key.
    private static let keyTypes = [
        "ssh-ed25519", "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521", "rsa-sha2-512,rsa-sha2-256",
    ]

    /// Asks a host for its keys, on the way that sessions take. They are only as good as the comparison of their fingerprints.
    package func scan(_ host: Host) async throws -> Offer { try await scan(host, by: Connector(directory: directory)) }

    /// Asks the server that keeps the backups. The hosts log in there, and they know nothing of the operator's SSH configuration.
    package func scanBackupServer(_ server: Host) async throws -> Offer {
        var connector = Connector(directory: directory)
        connector.configuration = "none"
        return try await scan(server, by: connector)
    }

    private func scan(_ host: Host, by connector: Connector) async throws -> Offer {
        guard host.ssh != .local else { return Offer(host: host.name, lines: [], fingerprints: []) }
        let scratch = FileManager.default.temporaryDirectory.path + "/trivet-trust-\(UUID().uuidString)"
        try FileManager.default.createDirectory(
            atPath: scratch,
            withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700]
        )
        defer { try? FileManager.default.removeItem(atPath: scratch) }
        var lines: [String] = []
        var last = CommandResult(status: 255)
        for (index, algorithms) in Self.keyTypes.enumerated() {
            let file = "\(scratch)/\(index)"
            last = try await Shell.run(connector.fetchHostKey(of: host.ssh, algorithms: algorithms, into: file))
            let found = (HostFile.text(file) ?? "").split(whereSeparator: \.isNewline).map(String.init)
            lines += found
            if found.isEmpty, !last.errors.contains("no matching host key type") { break }
        }
        guard !lines.isEmpty else {
            throw SSHFailure.explain(last.errors, status: last.status, host: host, connector: connector)
        }
        lines.sort()
        return Offer(host: host.name, lines: lines, fingerprints: try await Self.fingerprints(of: lines))
    }

    /// The fingerprints of the keys that are pinned for the name or address that an offer is about.
    package func pinned(beside offer: Offer) async throws -> [String] {
        let names = Self.names(of: offer)
        return try await Self.fingerprints(of: kept.filter { Self.isFor(names, $0) })
    }

    /// As `ssh-keygen -l` prints them on the machine itself.
    private static func fingerprints(of lines: [String]) async throws -> [String] {
        guard !lines.isEmpty else { return [] }
        let text = lines.joined(separator: "\n") + "\n"
        let prints = try await Shell.check(Command("ssh-keygen", ["-l", "-f", "-"], input: text))
        return prints.lines.map { line in
            let words = line.split(separator: " ")
            return ([words.first, words.dropFirst().first, words.last]).compactMap { $0 }.joined(separator: " ")
        }
    }

    private static func names(of offer: Offer) -> Set<Substring> {
        Set(offer.lines.compactMap { $0.split(separator: " ").first })
    }

    private static func isFor(_ names: Set<Substring>, _ line: String) -> Bool {
        line.split(separator: " ").first.map(names.contains) ?? false
    }

    /// Whether each offered key is pinned already.
    package func has(_ offer: Offer) -> Bool {
        let present = Set(kept)
        return offer.lines.allSatisfy(present.contains)
    }

    /// Whether another key is pinned for the same name.
    package func contradicts(_ offer: Offer) -> Bool {
        let names = Self.names(of: offer)
        return !has(offer) && kept.contains { Self.isFor(names, $0) }
    }

    package func pin(_ offer: Offer) throws {
        let names = Self.names(of: offer)
        let others = kept.filter { !Self.isFor(names, $0) }
        let text = (others + offer.lines).map { "\($0)\n" }.joined()
        try Data(text.utf8).write(to: URL(filePath: path), options: .atomic)
    }

    private var kept: [String] {
        (HostFile.text(path) ?? "").split(whereSeparator: \.isNewline).map(String.init)
    }
}

/// The line of a server that Trivet ordered ends with its host's name. So commands find it without the provider, who may be down just then.
extension KnownHosts {
    /// By host.
    package var servers: [String: String] {
        kept.map { $0.split(whereSeparator: \.isWhitespace) }.reduce(into: [:]) { servers, words in
            guard words.count == 4, words[3].hasPrefix("trivet:"), AddressRange.address(String(words[0])) != nil else {
                return
            }
            servers[String(words[3].dropFirst(7))] = String(words[0])
        }
    }

    /// - Parameter keys: none to forget it.
    package func pin(server host: String, at address: String, keys: [SSHKey]) throws {
        let lines = keys.map { "\(address) \($0.publicLine)trivet:\(host)" }
        try Self.writing.withLock { _ in
            let all = kept.filter { !$0.hasPrefix("\(address) ") && !$0.hasSuffix(" trivet:\(host)") } + lines
            guard Set(all) != Set(kept) else { return }
            try Data(all.map { "\($0)\n" }.joined().utf8).write(to: URL(filePath: path), options: .atomic)
        }
    }

    private static let writing = Mutex(())
}
