/// The settings with which a host's SSH server accepts only keys.
package struct SSHLogins: ResourceValue {
    package static let kind = "ssh"
    package static let path = "/etc/ssh/sshd_config.d/00-trivet.conf"

    /// sshd uses the first value of each setting, and a `Match` block wins over all that are outside of one. The limits
    /// keep the bots of the Internet from taking all places for connections that have not logged in yet.
    package static let text = """
        LoginGraceTime 30
        MaxStartups 100:30:200
        PerSourceMaxStartups 40
        Match all
        PasswordAuthentication no
        KbdInteractiveAuthentication no

        """

    package struct Observed: Codable, Sendable, Equatable {
        package var saved: String?
        /// Whether the server's whole configuration, which may not include the file, refuses passwords.
        package var refusesPasswords: Bool

        package init(saved: String?, refusesPasswords: Bool) {
            self.saved = saved
            self.refusesPasswords = refusesPasswords
        }
    }

    package init() {}

    package var name: String { "logins" }
    package var isRetirable: Bool { true }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.saved != Self.text || !observed.refusesPasswords else { return nil }
        return Change(
            observed.saved == nil ? .create : .change,
            "accept only keys",
            diff: Diff.lines(from: observed.saved ?? "", to: Self.text),
            caution: observed.refusesPasswords ? nil : "passwords stop working over SSH, once your key has logged in"
        )
    }
}
