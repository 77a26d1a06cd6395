import Hosts
import Logging
import Systems

/// Writes the service discovery file from which the local Prometheus learns which tasks expose metrics.
struct TaskTargets: CancellableService {
    let path: String
    let table: RoutingTableController

    func work() async {
        var written: String?
        repeat {
            // Keep the last list while no Swarm manager responds.
            guard let view = await table.lastReading()?.view else { continue }
            let text = MetricsTargets.text(of: view)
            if text != written,
                Logger.agent.attempt("writing \(path)", { try HostFile.write(path, Array(text.utf8)) }) != nil
            {
                written = text
            }
        } while (try? await table.waitForNextCheck(.seconds(5))) != nil
    }
}
