import Estate
import FoundationEssentials
import Planning

extension HostSession {
    /// Loads firewall rules, and keeps them only if a new SSH connection gets through them.
    ///
    /// The session itself proves nothing, because the firewall lets established connections pass.
    func apply(_ firewall: Firewall, _ change: Change, system: SystemName, report: @escaping Reporter) async throws {
        do {
            _ = try await ask(.apply(.firewall(firewall), change, system), within: 300, report: report)
        } catch let failure as Failure where failure.isLostResponse {
            throw lockedOut(failure.words ?? failure.what, isRestored: false)
        }
        guard let refusal = try await refusalOfNewLogin() else {
            _ = try await ask(.settleFirewall(firewall, isKept: true), within: 300)
            return
        }
        let reply = try? await ask(.settleFirewall(firewall, isKept: false), within: 20)
        throw lockedOut(refusal, isRestored: reply != nil)
    }

    /// Throws unless a key alone opens a new connection. The session may share one that a password has opened.
    func requireLoginByKey() async throws {
        let settings = ["ControlPath=none", "PreferredAuthentications=publickey"]
        let result = try await Shell.run(connector.ssh(to: host.ssh, settings: settings, running: "true"))
        guard !result.succeeded else { return }
        throw Failure(
            .refused,
            "passwords were not turned off, because a new login with a key failed",
            host: host.name,
            words: Failure.tail(result.errors, lines: 2),
            next:
                "install your key with `\(connector.pasteable("ssh-copy-id", to: host.ssh))`, then run `trivet apply` again"
        )
    }

    /// Tries to open a new SSH connection, for up to half the time until the firewall's automatic rollback.
    ///
    /// - Returns: the last message of `ssh`, or nil once a connection has reached the host's SSH server.
    private func refusalOfNewLogin() async throws -> String? {
        var connector = connector
        let scratch = FileManager.default.temporaryDirectory.path + "/trivet-ssh-\(UUID().uuidString)"
        defer { try? HostFile.remove(scratch) }
        // A host that is its own jump host needs a new connection for the jump too. Other jump hosts keep their shared
        // connection, because a new login may require a second factor.
        if facts?.isClientTheHostItself == true {
            try HostFile.write(
                scratch,
                Array(connector.unsharedConfiguration.utf8),
                mode: "0600",
                owner: nil,
                group: nil
            )
            connector.configuration = scratch
        }
        return try await Stopwatch().poll(within: .seconds(FirewallTrial.seconds / 2), every: .seconds(1)) {
            var login = connector.freshLogin(to: host)
            login.timeout = FirewallTrial.seconds / 3
            let result = try? await Shell.run(login)
            let words = Failure.tail(result?.errors ?? "ssh timed out", lines: 2)
            // A rejected login also proves that the firewall is open. An operator who uses a shared connection may have
            // no key for a second one.
            return result?.succeeded == true || SSHFailure.isRefusedLogin(words) ? .done(nil) : .waiting(words)
        } late: { words in
            words
        }
    }

    private func lockedOut(_ words: String, isRestored: Bool) -> Failure {
        let outcome =
            isRestored
            ? "so the previous rules were restored" : "and the host restores its previous rules within a minute"
        return Failure(
            .refused,
            "SSH does not get through the new firewall rules, \(outcome)",
            host: host.name,
            words: words,
            next: "add every address that you connect from to `network.admin`, then run `trivet apply` again"
        )
    }
}
