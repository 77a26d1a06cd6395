package import EngineTypes
import Escaping
import Estate
import FoundationEssentials

/// Changes how Swarm updates a service during one release. The service's own settings wait in a label, so that any
/// agent can put them back. See docs/internals/releases.md, "The first replica".
package enum UpdateOverride {
    /// The delay after the first replica, in nanoseconds. Swarm goes on by itself if no agent ends it.
    private static let holdingDelay: Int64 = 900_000_000_000
    /// The time for which Swarm monitors the tasks of a rollback, in nanoseconds.
    private static let shortMonitor: Int64 = 300_000_000

    /// Makes Swarm replace only one task, and makes the edge send all visitors to the others.
    ///
    /// - Parameter tasks: the IDs of the tasks that serve now.
    package static func hold(_ spec: inout JSONValue, servedBy tasks: [String]) {
        let parallelism: Int64 = spec["UpdateConfig"]["Parallelism"].integer ?? 0
        guard (1..<Int64(max(2, tasks.count))).contains(parallelism) else { return }
        begin(&spec)
        spec["Labels"][Labels.provenTasks] = .string(tasks.joined(separator: " "))
        spec["UpdateConfig"]["Delay"] = .integer(holdingDelay)
    }

    /// Makes Swarm replace the tasks without delay, and all at once if they can run beside the old ones. After a failure
    /// Swarm pauses, because its own rollback would bring back the version that is being left.
    package static func hurry(_ spec: inout JSONValue) {
        begin(&spec)
        spec["UpdateConfig"]["Delay"] = 0
        spec["UpdateConfig"]["Monitor"] = .integer(shortMonitor)
        spec["UpdateConfig"]["FailureAction"] = "pause"
        if spec["UpdateConfig"]["Order"] == "start-first" { spec["UpdateConfig"]["Parallelism"] = 0 }
    }

    /// Puts the service's own settings back. That replaces no task.
    package static func lift(_ spec: inout JSONValue) {
        var labels = spec["Labels"].members
        guard let own = labels.removeValue(forKey: Labels.ownUpdateConfig)?.text else { return }
        labels[Labels.provenTasks] = nil
        spec["Labels"] = .object(labels)
        if let config = try? JSONDecoder().decode(JSONValue.self, from: Data(own.utf8)) {
            spec["UpdateConfig"] = config
        }
    }

    private static func begin(_ spec: inout JSONValue) {
        lift(&spec)
        // Any difference in a repeated spec makes Swarm begin its update again, with the next replica.
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let own: Data = (try? encoder.encode(spec["UpdateConfig"])) ?? Data()
        spec["Labels"][Labels.ownUpdateConfig] = .string(String(decoding: own, as: UTF8.self))
    }
}

extension Docker.Service {
    package var hasUpdateOverride: Bool { spec.labels?[Labels.ownUpdateConfig] != nil }

    /// The tasks that get all visitors while a release checks its first replica, or nil at any other time.
    package var provenTasks: [String]? { spec.labels?[Labels.provenTasks]?.splitBytes(at: " ") }
}
