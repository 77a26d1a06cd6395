import Estate
import Planning
import Systems
import Trust
import Workspace

/// Gives another person the access of an operator: to the hosts, to the secrets, and through the firewall.
package struct OperatorAdmission: Workflow {
    package let context: OperationContext
    let name: String
    /// The keys, which default to those that `recipients.txt` records for the name.
    let ageKey: String?
    let sshKey: String?
    /// The addresses to add to `network.admin`.
    let addresses: [String]

    package init(_ context: OperationContext, name: String, ageKey: String?, sshKey: String?, addresses: [String]) {
        self.context = context
        self.name = name
        self.ageKey = ageKey
        self.sshKey = sshKey
        self.addresses = addresses
    }

    package func run() async throws {
        let estate = try workspace.estate()
        // Fail now if this operator cannot read the secrets either.
        _ = try await workspace.store.load()
        let (person, login) = try await checkedKeys()
        let estateText = try textWithAddresses(of: estate)
        say("\(name) will have root access to all hosts with the key \(login.fingerprint), and can read all secrets.")
        try dialogue.agree("Add \(name) as an operator?", otherwise: "nobody was added")
        try await change(name, by: "trivet operator add") { hosts in
            // Record the keys first, so that `trivet operator remove` can undo an interrupted run.
            try await shareSecrets(with: person, hasBackups: estate.backup != nil)
            let failures = await changeLogins(on: hosts, of: estate) { try await $0.admit(login, of: name) }
            guard failures.isEmpty else { throw Failures(all: failures) }
            return "\(name) can log in to all hosts, and read the secrets."
        }
        if let estateText { try workspace.write(estateText) }
        if addresses.isEmpty, estate.network.ssh != .anywhere {
            say(
                "The firewall admits SSH only from `network.admin`. To add an address, repeat this command with --from."
            )
        } else if !addresses.isEmpty {
            // The agents' settings list these addresses too.
            let firewall = Selection(only: [ServersSystem.name, FirewallSystem.name, AgentsSystem.name])
            try await EstateChange(context, selection: firewall, hostNames: [], takesOver: false).apply(timeout: 300)
        }
        say("Commit the estate's directory, so that \(name) can fetch it and run `trivet status`.")
    }

    /// Validates the name and both keys, and throws all errors together.
    private func checkedKeys() async throws -> (Recipients.Operator, PublicSSHKey) {
        let everyone = workspace.store.recipients.operators
        let known = everyone.first { $0.name == name }
        let ask = "have \(name) run `trivet operator key`, and use the command that it prints"
        var failures: [Failure] = []
        if !ConsoleUsers.isName(name) {
            failures.append(Failure(.invalid, "the name is not valid", next: "use letters, digits, - and _"))
        }
        let age = ageKey ?? known?.ageKey ?? ""
        if await !OperatorKey.isRecipient(age) {
            failures.append(Failure(.invalid, "--age-key needs a public key that starts with age1", next: ask))
        }
        var login: PublicSSHKey?
        do { login = try await PublicSSHKey(sshKey ?? known?.sshKey ?? "") } catch {
            failures.append(Failure.of(error))
        }
        guard let login, failures.isEmpty else { throw Failures(all: failures) }
        if let known, known.ageKey != age || known.sshKey ?? login.text != login.text {
            let next = "choose another name for a second machine, or run `trivet operator remove \(name)` first"
            throw Failure(.invalid, "\(name) is already an operator, with other keys", next: next)
        }
        let sharing = everyone.filter { $0.ageKey == age || $0.sshKey == login.text }.compactMap(\.name)
        if let other = sharing.first(where: { $0 != name }) {
            throw Failure(.invalid, "one of these keys belongs to \(other)", next: "give each operator their own keys")
        }
        return (Recipients.Operator(name: name, ageKey: age, sshKey: login.text), login)
    }

    /// Returns the estate file with the new addresses, or nil if it has them all.
    private func textWithAddresses(of estate: Estate) throws -> String? {
        var text = try workspace.text()
        var listed: [String] = estate.network.adminRanges
        for address in addresses {
            guard let range = AddressRange(address)?.description ?? IPv6Range(address)?.description else {
                throw Failure(.invalid, "`\(address)` is not an address or a range", next: "use --from 198.51.100.7")
            }
            guard !listed.contains(range) else { continue }
            listed.append(range)
            guard let extended = EstateText.adding(item: address, toListAt: ["network", "admin"], in: text) else {
                let next = "add \(address) to `network.admin` yourself, and run the same command again"
                throw Failure(.invalid, "cannot find where to insert the address in \(workspace.file)", next: next)
            }
            text = extended
        }
        return text == (try workspace.text()) ? nil : text
    }

    private func shareSecrets(with person: Recipients.Operator, hasBackups: Bool) async throws {
        let store = workspace.store
        var recipients = store.recipients
        // The next operator who changes a secret encrypts it only for this list.
        let own = try await workspace.key.recipient()
        if !recipients.operators.contains(where: { $0.ageKey == own }) {
            recipients.set(Recipients.Operator(name: nil, ageKey: own, sshKey: nil))
        }
        recipients.set(person)
        // Backups are sealed with a lone operator's own key, and from now on with the keys in the shared secrets.
        if hasBackups, !store.isShared { _ = try await EstateSeal.share(RecoveryKey(workspace.key), in: store) }
        try await store.share(with: recipients)
    }
}
