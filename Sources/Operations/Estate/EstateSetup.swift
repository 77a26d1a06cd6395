import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import Trust
import Workspace

/// Creates the estate file, the operator's key, the certificate authority and `known_hosts`. Existing files are kept.
package struct EstateSetup {
    /// The estate file that the operator has named.
    let namedFile: String?
    /// The estate name to use if a new estate file must be created.
    let name: String?
    /// The SSH logins of the servers for which to write the estate file. Without any, it is a template.
    let logins: [String]
    let dialogue: any Dialogue

    package init(namedFile: String?, name: String?, logins: [String] = [], dialogue: any Dialogue) {
        self.logins = logins
        self.namedFile = namedFile
        self.name = name
        self.dialogue = dialogue
    }

    package func run() async throws {
        let directory = try place()
        let file = "\(directory)/trivet.yaml"
        let proposal = logins.isEmpty ? nil : try await writeProposal(to: file, in: directory)
        if namedFile == nil, !HostFile.exists(file) {
            let text = Self.template(name: name ?? defaultName(directory))
            let faults = EstateReader.read(text, file: "trivet.yaml").faults
            guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
            try write(text, to: file)
            made("trivet.yaml, a template for you to edit")
        }
        let workspace = try Workspace(named: namedFile ?? file)
        let key = OperatorKey()
        if try await key.create() {
            made("your key \(key.path): keep a copy elsewhere, because the secrets cannot be decrypted without it")
        }
        let named =
            EstateReader.read(try workspace.text(), file: workspace.file).value?.name ?? name ?? defaultName(directory)
        if try await Authority.create(estate: named, directory: workspace.directory, store: workspace.store) {
            made("the certificate authority (authority.pem, with its key in secrets.yaml.age)")
        }
        let known = KnownHosts(directory: workspace.directory)
        if !HostFile.exists(known.path) {
            try write("", to: known.path)
            made("an empty known_hosts: `trivet trust` pins your servers' SSH keys in it")
        }
        if let proposal { return try advise(after: proposal, workspace) }
        if let token = (try? workspace.estate())?.cloud?.token {
            return dialogue.say("next: `trivet secret set \(token.name)`, `trivet plan`, `trivet apply`")
        }
        dialogue.say("next: edit \(workspace.file), then `trivet trust`, `trivet check`, `trivet plan`, `trivet apply`")
    }

    private func writeProposal(to file: String, in directory: String) async throws -> EstateProposal {
        guard namedFile == nil, !HostFile.exists(file) else {
            throw Failure(
                .invalid,
                "\(namedFile ?? file) exists already",
                next: "add the servers with `trivet host add`, or run this command in an empty directory"
            )
        }
        let estate = name ?? defaultName(directory)
        let faults = EstateReader.read(Self.template(name: estate), file: "trivet.yaml").faults
        guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
        let proposal = try await ServerInspection(directory: directory, dialogue: dialogue).propose(estate, on: logins)
        guard proposal.obstacles.isEmpty else { throw Failures(all: proposal.obstacles) }
        try write(proposal.text, to: file)
        made("trivet.yaml for \(proposal.hostNames.joined(separator: ", "))")
        for choice in proposal.choices { dialogue.say("    \(choice)") }
        return proposal
    }

    private func advise(after proposal: EstateProposal, _ workspace: Workspace) throws {
        // Trivet may have been unable to tell a server's public address.
        _ = try workspace.estate()
        let addresses =
            proposal.publicAddresses.isEmpty ? "the servers" : proposal.publicAddresses.joined(separator: ", ")
        dialogue.say("next: point a DNS name at \(addresses), then `trivet add DIRECTORY --route NAME`, `trivet apply`")
    }

    private func place() throws -> String {
        guard let file = namedFile else {
            return ProcessInfo.processInfo.environment["TRIVET_ESTATE"].map { HostFile.parent(of: $0) }
                ?? FileManager.default.currentDirectoryPath
        }
        return try Workspace(named: file).directory
    }

    private func defaultName(_ directory: String) -> String {
        let last = directory.splitBytes(at: "/").last ?? "my-estate"
        let plain = last.lowercased().filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
        return plain.first?.isLetter ?? false ? plain : "my-estate"
    }

    private func made(_ what: String) { dialogue.say("created \(what)") }

    private func write(_ text: String, to path: String) throws {
        do { try Data(text.utf8).write(to: URL(filePath: path), options: .atomic) } catch {
            throw Failure(.failed, "writing \(path) failed", words: "\(error)")
        }
    }

    static func template(name: String) -> String {
        """
        # This file describes your servers and applications. Validate it with `trivet check`, preview changes with
        # `trivet plan`, and make them with `trivet apply`. Reference: docs/reference/estate-file.md
        estate: \(name)

        hosts:
          box: local                    # this machine; for remote servers, use lines like these instead:
          # kestrel: { ssh: root@203.0.113.11 }
          # merlin:  { ssh: root@203.0.113.12 }
          # osprey:  { ssh: root@203.0.113.13 }

        # network:
        #   private: wireguard          # encrypt all traffic between hosts
        #   ssh: anywhere               # SSH accepts only keys, from any address

        # stacks:
        #   site:
        #     compose: stacks/site.yaml
        #     routes: { www.example.org: web:80 }   # host name → service:port

        """
    }
}
