import Estate
import Systems
import Testing

@testable import Platform

struct SafeguardsTests {
    private func verdict(hasData: Bool, waives: Bool?) -> Verdict {
        var safeguards = Safeguards(hasBackups: false, hasMonitoring: true, hasReceiver: false)
        safeguards.waivesBackups = waives
        safeguards.waivesAlerts = waives
        var host = HostStatus(name: "kestrel", address: "10.0.0.2", answered: true)
        host.safeguards = safeguards
        var service = ServiceStatus(id: "1", stack: "site", service: "web", image: "x:1", running: 1, desired: 1)
        service.keepsFiles = hasData ? true : nil
        return Verdict.judge(hosts: [host], services: [service], routes: [])
    }

    @Test func `missing backups and alerts are problems only with data, and delay no change`() {
        let usual: [String] = verdict(hasData: false, waives: false).problems
        let exposed = verdict(hasData: true, waives: false)
        #expect(exposed.problems == usual + [Safeguards.noBackups, Safeguards.noAlerts])
        #expect(exposed.faults == usual)
        #expect(verdict(hasData: true, waives: true).problems == usual)
        #expect(verdict(hasData: true, waives: nil).problems == usual)
    }

    @Test func `a failed backup delays a change whatever its error says, and data without a backup does not`() {
        let (gap, failure) = ("/ is not backed up", "backing up db/forum failed on kestrel: it was not backed up")
        var health = SystemHealth(problems: [failure, gap])
        health.gaps = [gap]
        var host = HostStatus(name: "kestrel", address: "10.0.0.2", answered: true)
        host.health[BackupsSystem.name] = health
        let judged = Verdict.judge(hosts: [host], services: [], routes: [])
        #expect(judged.problems.contains(gap))
        #expect(judged.faults.contains(failure) && !judged.faults.contains(gap))
    }

    @Test(arguments: ["", "monitoring: off\n"])
    func `the estate file can turn backups and alerts off`(rest: String) throws {
        let text = "estate: tern\nhosts: { box: local }\nbackup: off\nnotify: off\n\(rest)"
        let estate = try #require(EstateReader.read(text, file: "").value)
        #expect(estate.waivesBackups && estate.waivesAlerts)
        #expect(estate.backup == nil && estate.monitoring?.notify == nil)
    }
}
