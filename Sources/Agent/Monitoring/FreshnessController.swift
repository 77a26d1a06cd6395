import Hosts
import Systems

/// Checks the age of the files, pages and tables that must change regularly. An unreadable source is reported as a
/// failure.
struct FreshnessController: CancellableService {
    struct Reading: Sendable, Equatable {
        var name: String
        var within: Int
        /// The time of the last change, in seconds since 1970.
        var changed: Int?
        var problem: String?
    }

    let sources: FreshnessSources
    let board: ObservableValue<[Reading]>
    let leader: LeaderTask

    func work() async {
        await leader.run("checking freshness watches", startsAtOnce: true) {
            try await SharedTimer.wait(.seconds(30))
        } leading: {
            board.put(await readings())
        } following: {
            board.put([])
        }
    }

    private func readings() async -> [Reading] {
        guard let watches = HostFile.json([FreshnessWatch].self, at: MonitoringSystem.watches) else { return [] }
        return await withTaskGroup(of: Reading.self) { group in
            for watch in watches {
                group.addTask {
                    do {
                        return Reading(
                            name: watch.name,
                            within: watch.within,
                            changed: try await sources.time(of: watch)
                        )
                    } catch {
                        return Reading(name: watch.name, within: watch.within, problem: "\(error)")
                    }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.name < $1.name }
        }
    }
}
