import Estate
import FoundationEssentials
import Hosts
import Systems
import Timeouts

/// A pass that lets Trivet's own probes through the logins of one host name for a minute.
///
/// A probe without a pass would get the login's 401, and never reach the application that it should check.
struct ProbePass: Sendable {
    let name: String
    let seal: TokenSigner

    /// Returns a pass as `NAME=VALUE` for a `Cookie` header, or nil if the hosts have no key for logins.
    static func cookie(for name: String) -> String? {
        guard let key = HostFile.text(ConsoleSystem.key) else { return nil }
        return ProbePass(name: name, seal: TokenSigner(key: Secret(key))).cookie(at: TaskClock.unixTime)
    }

    func cookie(at now: Int) -> String { "\(LoginPass.cookie)=\(token(at: now))" }

    func token(at now: Int) -> String { seal.write("probe \(name)", ["\(now + 60)"]) }

    func isValid(_ token: String, at now: Int) -> Bool {
        guard let word = seal.read("probe \(name)", token)?.first, let end = Int(word) else { return false }
        return end > now
    }
}
