import Hosts
import Logging
import Planning
import Systems

/// Reloads the firewall when its rules have been flushed, for example by another program at startup.
struct FirewallWatch: CancellableService {
    let journal: Journal
    var manifest: @Sendable () -> [Facts.Record] = { HostManifest.records() }
    var isGone: @Sendable (_ table: String) -> Bool = { Netfilter.lacks($0) }

    func work() async {
        repeat { await self.look() } while (try? await SharedTimer.wait(.seconds(10))) != nil
    }

    func look() async {
        for table in manifest().map(\.resource).filter({ $0.kind == Firewall.kind }).map(\.name)
        where isGone(table) {
            await Logger.agent.run(Command("systemctl", ["restart", Firewall.unit], timeout: 20))
            let detail =
                isGone(table)
                ? "the nftables table \(table) was missing and cannot be loaded"
                : "the nftables table \(table) was missing"
            await journal.note(what: "firewall loaded again", subject: table, detail: detail)
        }
    }
}
