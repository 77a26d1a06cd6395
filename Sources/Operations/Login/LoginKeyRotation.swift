import AgentAPI
import Estate
import Planning
import Systems
import Trust
import Workspace

/// Replaces the key that signs logins. If the operator declines the plan, the old key stays.
package struct LoginKeyRotation: Workflow {
    private static let command = "trivet console --rotate-key"

    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run() async throws {
        let estate = try workspace.estate()
        guard ConsoleSystem.signsLogins(in: estate) else { return try await replaceUnusedKey(of: estate) }
        let installed: Set<String> = try await connections.withAll(estate.hosts) { hosts in
            try await RetiredKeys.installed(at: ConsoleSystem.key, on: hosts)
        }
        let old: Set<String> = try await knownDigests(in: estate).union(installed)
        let replacement = try await LoginKey.replace(in: workspace.store)
        do {
            try await apply(Selection(only: [ConsoleSystem.name, AgentsSystem.name]), for: Self.command)
        } catch let failure as Failure where failure.kind == .declined {
            try await LoginKey.restore(replacement, in: workspace.store)
            throw failure
        } catch {
            // The next run cannot read the old key from the hosts that have received the new one.
            do { try await retire(old, in: estate) } catch { say("warning: \(error)") }
            say("Some hosts may still accept the old key. Run the same command again.")
            throw error
        }
        try await retire(old, in: estate)
        try await confirm(replacement.key, for: estate.consoleName ?? estate.name, in: estate)
        say(
            """
            Every host uses the new key. All sessions and invitations have ended, and passkeys still log in.
            Whoever had the old key could have added a device, so check `trivet console --users`.
            Commit secrets.yaml.age to your version control.
            """
        )
    }

    /// Replaces the key of an estate file without a console. The hosts may have one from a newer estate file.
    private func replaceUnusedKey(of estate: Estate) async throws {
        let old = try await knownDigests(in: estate)
        try await connections.withAll(estate.hosts) { hosts in
            try hosts.requireAll(of: estate, because: "nothing was changed")
            try await lock(hosts, for: Self.command)
            guard try await RetiredKeys.installed(at: ConsoleSystem.key, on: hosts).isEmpty else {
                throw Failure(
                    .refused,
                    "nothing was changed, because the hosts serve a console that \(workspace.file) does not define",
                    next: "update the estate's files from your version control, or remove the console with "
                        + "`trivet apply`. Then run the same command again"
                )
            }
            try await LoginKey.replace(in: workspace.store)
            try await RetiredKeys.add(old, on: hosts)
        }
        say("The hosts serve no console yet, and will get the new key with it. Commit secrets.yaml.age.")
    }

    /// Returns the hashes of this checkout's key, and of the key with which the estate started.
    private func knownDigests(in estate: Estate) async throws -> Set<String> {
        let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
        let certificates = try authority.certificates(for: estate)
        let secrets: [Secret] = [certificates.console, certificates.logins ?? certificates.console]
        return Set(secrets.map { RetiredKeys.digest(of: ConsoleSystem.signingKey(from: $0)) })
    }

    private func retire(_ digests: Set<String>, in estate: Estate) async throws {
        try await connections.withAll(estate.hosts) { hosts in
            try await lock(hosts, for: Self.command)
            try await RetiredKeys.add(digests, on: hosts)
        }
    }

    /// Checks that the running agent of every host signs with the key.
    func confirm(_ key: LoginKey, for name: String, in estate: Estate) async throws {
        try await connections.withAll(estate.hosts) { hosts in
            let passes = await hosts.each { try await hosts.ask(ConsoleAPI.probePass, name, of: [$0]) }
            let unconfirmed = estate.hosts.map(\.name).filter { host in
                !key.hasSigned(probePass: passes.byHost[host] ?? "", for: name)
            }
            guard !unconfirmed.isEmpty else { return }
            let failures = hosts.failures + passes.failures
            throw Failure(
                .failed,
                "the old key may still be accepted by \(unconfirmed.joined(separator: ", "))",
                words: failures.map { "\($0.host ?? ""): \($0.what)" }.joined(separator: "\n"),
                next: "check `trivet status`, then run the same command again"
            )
        }
    }
}
