import Estate
import FoundationEssentials
import Hosts
import Logging
import Systems
import Timeouts

/// Tells a boot from a restart of the agent, and a power cut from a shutdown.
struct BootRecord: Sendable {
    private struct Content: Codable {
        /// See ``BootID``.
        var id: String
        /// The time at which the agent first started in this boot, or nil if it was installed then.
        var since: Date?
        /// Whether the agent has been asked to stop, as it is during a shutdown.
        var hasStopped = false
    }

    /// The time that Docker, Ceph and the databases usually need after a boot, in seconds.
    private static let startingTime = 180.0

    let path: String
    var id: String = BootID.read()

    private var content: Content? { HostFile.json(Content.self, at: path) }

    var isRecent: Bool {
        content?.since.map { (0..<Self.startingTime).contains(TaskClock.date.timeIntervalSince($0)) } ?? false
    }

    /// Records that the agent runs, and returns the event if the host has booted since it last did.
    func noteStart(of host: String) -> JournalNote? {
        let before: Content? = content
        let hasBooted: Bool = before != nil && before?.id != id
        write(Content(id: id, since: hasBooted ? TaskClock.date : before?.since))
        guard hasBooted else { return nil }
        guard before?.hasStopped == true else {
            let detail = "it was not shut down, so it has lost power, has crashed or was reset"
            return JournalNote(who: "agent", what: JournalEntry.What.unexpectedBoot, subject: host, detail: detail)
        }
        return JournalNote(
            who: "agent",
            what: JournalEntry.What.restart,
            subject: host,
            detail: "it was shut down first"
        )
    }

    func noteStop() { write(Content(id: id, since: content?.since, hasStopped: true)) }

    private func write(_ content: Content) {
        Logger.agent.attempt("recording the boot") {
            try HostFile.write(path, Array(JSONEncoder().encode(content)), mode: "0600", owner: nil, group: nil)
        }
    }
}
