import AgentAPI
import Engines
import Planning
import Platform
import Synchronization
import Systems

/// Merges the logs of all hosts. It never asks Swarm for a service's or task's log, because those requests omit
/// starting containers and can hang for ever.
struct EstateLogs: Sendable {
    let own: HostLogs
    let peers: Peers

    /// - Parameter isLocal: whether a peer is asking, so that the request must not be forwarded again.
    func merger(for query: LogQuery, isLocal: Bool = false) -> LogMerger {
        let patience: Duration = silenceLimit(for: query)
        var sources: [LogMerger.Source] = []
        if query.host == nil || query.host == own.host {
            let source = LogMerger.Source(
                complaint: Self.complaint(about: own.host),
                read: { [own] sink in
                    do {
                        try await own.send(query, patience: patience, to: sink)
                    } catch let failure as Planning.Failure {
                        throw Peers.Failure(description: failure.what)
                    }
                }
            )
            sources.append(source)
        }
        let target: String = LogsAPI.request(for: query).query("local", true).target
        for peer in peers.all where !isLocal && (query.host == nil || query.host == peer.name) {
            let source = LogMerger.Source(
                patience: patience,
                complaint: Self.complaint(about: peer.name),
                read: { [peers] sink in
                    var parser = LogRecordParser()
                    try await peers.stream(from: peer, target) { chunk in
                        let messages: [LogMessage] = parser.messages(in: chunk)
                        await sink.add(contentsOf: messages)
                    }
                }
            )
            sources.append(source)
        }
        return LogMerger(sources)
    }

    /// Returns the beginnings of a task's last lines, followed by the reason if some are missing.
    func lastLines(_ count: Int, ofTask task: String, on host: String) async throws -> [String] {
        let query = LogQuery(names: [task], host: host, range: LogRange(tail: count))
        let lines = Mutex<[String]>([])
        let fetch: LogReader.Fetch = { _, hear in
            try await merger(for: query).forEachBatch { batch in await hear(batch) }
        }
        try await LogReader(query).past(fetch) { entries in
            let texts: [String] = entries.map { String($0.text.unicodeScalars.prefix(300)) }
            lines.withLock { $0 += texts }
        }
        return lines.withLock { $0 }
    }

    /// The silence after which a host is given up. It is short only if the lines of other hosts are waiting.
    private func silenceLimit(for query: LogQuery) -> Duration {
        if peers.all.isEmpty { return .seconds(30) }
        return query.host == nil ? .milliseconds(1500) : .seconds(4)
    }

    private static func complaint(about host: String) -> @Sendable (String) -> LogMessage {
        { reason in LogMessage.missing(host: host, reason: reason, time: LogTime.now.nanoseconds) }
    }
}
