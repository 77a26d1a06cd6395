import Escaping
import Glibc
import Planning
import Timeouts

/// Loads firewall rules provisionally. The host restores its previous rules unless the new ones are confirmed in time.
///
/// A systemd timer performs the rollback, so it needs neither the SSH session nor Trivet. The timer and ``keep()`` both
/// try to remove the file with the previous rules, and the first to succeed wins.
struct FirewallTrial: Sendable {
    static let seconds = 60.0
    private static let unit = "trivet-firewall-rollback"

    /// The nftables family and table name, such as `inet trivet`.
    let table: String
    var previousRules = "/run/trivet/firewall.previous"
    var nft = "/usr/sbin/nft"
    var run: @Sendable (Command) async throws -> CommandResult = { try await Shell.run($0) }

    /// Starts the rollback timer, then loads the new rules in one transaction.
    ///
    /// - Parameter current: the table as the kernel lists it now, or nil if there is none.
    func begin(_ ruleset: String, replacing current: String?) async throws {
        try await stopTimer()
        // Save the current rules for rollback only if none are saved yet. An existing file comes from an interrupted
        // change, whose rules are loaded but were never confirmed to work.
        if !HostFile.exists(previousRules) {
            try HostFile.write(previousRules, Array(script(current ?? "").utf8), mode: "0600", owner: nil, group: nil)
        }
        try await check(
            Command(nft, ["--check", "-f", previousRules]),
            what: "the firewall was not changed, because a rollback to its current rules would fail"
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

    /// Confirms the new rules and cancels the rollback timer.
    func keep() async throws {
        guard unsafe unlink(previousRules) == 0 else {
            throw Failure(
                .timeout,
                "the new firewall rules were confirmed too late, and the host has restored its previous ones",
                next: "check the host's load, then run `trivet apply` again"
            )
        }
        try await stopTimer()
    }

    /// Restores the previous rules now.
    func restore() async throws {
        try await check(rollback, what: "restoring the previous firewall rules failed")
        try await stopTimer()
    }

    /// Builds an `nft` script that replaces the table with `ruleset`, whether or not the table exists.
    func script(_ ruleset: String) -> String { "table \(table)\ndelete table \(table)\n\(ruleset)" }

    /// The command that restores the previous rules. It must not contain `$`, which systemd would expand.
    private var rollback: Command {
        let previous = Quote.shell(previousRules)
        let claimed = Quote.shell(previousRules + ".restored")
        return Command(
            "/bin/sh",
            ["-c", "if mv \(previous) \(claimed); then \(Quote.shell(nft)) -f \(claimed); fi"]
        )
    }

    /// Cancels the timer that would roll back the firewall. The exit status is ignored, because `systemctl` fails when
    /// no timer exists.
    private func stopTimer() async throws { _ = try await run(Command("systemctl", ["stop", "\(Self.unit).timer"])) }

    private func check(_ command: Command, what: String) async throws {
        let result = try await run(command)
        guard result.succeeded else { throw Failure(.refused, what, words: Failure.tail(result.errors)) }
    }
}
