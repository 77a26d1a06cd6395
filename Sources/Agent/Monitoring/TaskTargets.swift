import Hosts
import Logging
import ServiceLifecycle
import Systems

/// Tells this host's Prometheus where the tasks are that give their own numbers.
struct TaskTargets: Service {
    let path: String
    let table: TableKeeper

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var written: String?
            repeat {
                // Without a manager that answers the last list stays.
                guard let view = await table.lastReading()?.view else { continue }
                let text = MetricsTargets.text(of: view)
                if text != written,
                    Logger.agent.attempt("writing \(path)", { try HostFile.write(path, Array(text.utf8)) }) != nil
                {
                    written = text
                }
            } while (try? await table.doze(.seconds(5))) != nil
        }
    }
}
