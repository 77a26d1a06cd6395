import Escaping
import Glibc
import Planning
import Timeouts

/// New firewall rules on probation. The host restores its previous rules by itself unless it is told in time to keep the new ones.
///
/// The restoring runs from a timer of systemd, so it needs neither the session nor Trivet. Whoever removes the file with the previous
/// rules first, the timer or ``keep()``, decides.
struct FirewallTrial: Sendable {
    static let seconds = 60.0
    private static let unit = "trivet-firewall-rollback"

    /// Family and name, such as `inet trivet`.
    let table: String
    var previousRules = "/run/trivet/firewall.previous"
    var nft = "/usr/sbin/nft"
    var run: @Sendable (Command) async throws -> CommandResult = { try await Shell.run($0) }

    /// Loads rules in one transaction, after the timer has been set.
    ///
    /// - Parameter current: the table as the kernel lists it now, or nil if there is none.
    func begin(_ ruleset: String, replacing current: String?) async throws {
        try await stopTimer()
        // The rules of an unfinished trial were never confirmed, so the rules before them stay the ones to go back to.
        if !HostFile.exists(previousRules) {
            try HostFile.write(previousRules, Array(script(current ?? "").utf8), mode: "0600", owner: nil, group: nil)
        }
        try await check(
            Command(nft, ["--check", "-f", previousRules]),
            what: "the current firewall rules could not be restored, so they stay"
        )
        let delay = Int(TimeoutFactor.stretch(Self.seconds))
        let timer = [
            "--quiet", "--collect", "--unit=\(Self.unit)", "--on-active=\(delay)", "--timer-property=AccuracySec=1s",
        ]
        try await check(
            Command("systemd-run", timer + [rollback.executable] + rollback.arguments),
            what: "setting the timer that restores the firewall failed"
        )
        try await check(Command(nft, ["-f", "-"], input: script(ruleset)), what: "loading the firewall failed")
    }

    /// Ends the trial in favour of the new rules.
    func keep() async throws {
        guard unsafe unlink(previousRules) == 0 else {
            throw Failure(
                .timeout,
                "the new firewall rules were confirmed too late, and the host has restored its previous ones",
                next: "look at the host's load, then run `trivet apply` again"
            )
        }
        try await stopTimer()
    }

    /// Restores the previous rules now.
    func restore() async throws {
        try await check(rollback, what: "restoring the previous firewall rules failed")
        try await stopTimer()
    }

    /// A script for `nft` that puts a ruleset in the place of the table, whether the table exists or not.
    func script(_ ruleset: String) -> String { "table \(table)\ndelete table \(table)\n\(ruleset)" }

    /// It has no `$`, which systemd would replace.
    private var rollback: Command {
        let previous = Quote.shell(previousRules)
        let claimed = Quote.shell(previousRules + ".restored")
        return Command(
            "/bin/sh",
            ["-c", "if mv \(previous) \(claimed); then \(Quote.shell(nft)) -f \(claimed); fi"]
        )
    }

    /// `systemctl` fails when no timer exists, so its status is ignored.
    private func stopTimer() async throws { _ = try await run(Command("systemctl", ["stop", "\(Self.unit).timer"])) }

    private func check(_ command: Command, what: String) async throws {
        let result = try await run(command)
        guard result.succeeded else { throw Failure(.refused, what, words: Failure.tail(result.errors)) }
    }
}
