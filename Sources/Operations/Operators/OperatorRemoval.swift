import Estate
import Planning
import Systems
import Trust
import Workspace

/// Ends an operator's access to the hosts and to future secrets, and lists what they may have kept.
package struct OperatorRemoval: Workflow {
    package let context: OperationContext
    /// The operator's name or public `age` key.
    let name: String
    /// The SSH key, for an operator whose key `recipients.txt` does not record.
    let sshKey: String?

    package init(_ context: OperationContext, name: String, sshKey: String?) {
        self.context = context
        self.name = name
        self.sshKey = sshKey
    }

    package func run() async throws {
        let estate = try workspace.estate()
        let secrets = try await workspace.store.load()
        let person = try await leavingOperator()
        var keys: [PublicSSHKey] = []
        for text in [person.sshKey, sshKey].compactMap(\.self) { keys.append(try await PublicSSHKey(text)) }
        let logins = keys
        guard let firstLogin = logins.first else {
            let next = "add --ssh-key with the operator's line from a host's authorized_keys"
            throw Failure(.invalid, "recipients.txt does not record the SSH key of \(name)", next: next)
        }
        try dialogue.agree("Remove the operator \(name), and end their sessions?", otherwise: "nobody was removed")
        try await change(name, by: "trivet operator remove") { hosts in
            if person.sshKey == nil { try await checkIsAuthorised(firstLogin, on: hosts, of: estate) }
            let failures = await changeLogins(on: hosts, of: estate) { host in
                for login in logins { try await host.revoke(login) }
            }
            guard failures.isEmpty else {
                let names = failures.compactMap(\.host).joined(separator: ", ")
                let next = "fix the errors above, then run the same command again"
                let summary = Failure(
                    .failed,
                    "\(name) may still log in to \(names), and can read the secrets",
                    next: next
                )
                throw Failures(all: failures + [summary])
            }
            var recipients = workspace.store.recipients
            recipients.remove(ageKey: person.ageKey)
            try await workspace.store.share(with: recipients)
            return "No host accepts the SSH key of \(name), and the secrets are no longer encrypted for them."
        }
        say(Self.advice(after: name, in: estate, secretNames: secrets.keys.sorted()))
    }

    /// Throws if no host has a key that the operator has typed, because removing it would end nobody's access.
    private func checkIsAuthorised(_ key: PublicSSHKey, on hosts: any HostAccess, of estate: Estate) async throws {
        let found = await hosts.each {
            try await HostLogins(context: context, host: try estate.chosen($0), hosts: hosts).files(with: key)
        }
        guard found.byHost.values.allSatisfy(\.isEmpty) else { return }
        let next =
            "check the key. If it is gone already, delete the line of \(name) from recipients.txt, and set any secret"
        throw Failure(.invalid, "no reachable host admits this SSH key, so nobody was removed", next: next)
    }

    private func leavingOperator() async throws -> Recipients.Operator {
        let everyone = workspace.store.recipients.operators
        guard let person = everyone.first(where: { $0.name == name || $0.ageKey == name }) else {
            throw Failure.unknown("the estate has no operator", [name], among: everyone.map { $0.name ?? $0.ageKey })
        }
        guard person.ageKey != (try await workspace.key.recipient()) else {
            throw Failure(.invalid, "you cannot remove yourself", next: "ask another operator to run this command")
        }
        return person
    }

    /// Lists the credentials of this estate that a former operator could have copied, with the command for each.
    static func advice(after name: String, in estate: Estate, secretNames: [String]) -> String {
        let own = secretNames.filter { !$0.hasPrefix(SecretStore.ownPrefix) }
        let saved: String = RemovedStack.savedNames(among: secretNames).joined(separator: ", ")
        let ofRemoved: String = "revoke the secrets of removed stacks, and set them again after an undo: \(saved)"
        let steps: [(isNeeded: Bool, text: String)] = [
            (true, "trivet authority renew"),
            (estate.backup != nil, "trivet backup rotate, and remove the keys of their recovery sheet, which it lists"),
            (estate.consoleName != nil, "trivet console --rotate-key, and trivet console --remove \(name)"),
            (
                estate.edge.cloudflare != nil,
                "set up the Cloudflare Tunnel again, because its tokens derive from the secrets"
            ),
            (estate.network.isMesh, "trivet host rotate"),
            (estate.stacks.contains(where: \.takesReleases), "trivet token revoke, for each token that they have seen"),
            (!own.isEmpty, "trivet secret set, and then trivet apply, for each of \(own.joined(separator: ", "))"),
            (!saved.isEmpty, ofRemoved),
            (true, "replace the Swarm's credentials, and look for other keys in the hosts' authorized_keys"),
            (!estate.network.adminRanges.isEmpty, "remove their address from `network.admin`, unless others use it"),
        ]
        return """

            Commit the estate's directory. \(name) can still decrypt its earlier versions, and was root on the hosts.
            Rotate what they may have kept, as docs/guides/rotate-keys.md describes:
            \(steps.filter(\.isNeeded).map { "  - \($0.text)" }.joined(separator: "\n"))
            """
    }
}
