import AgentAPI
import FoundationEssentials
import Synchronization

/// Notifies peers immediately when local containers change. Changes that occur during a send are batched into the next
/// one.
struct HintSender: CancellableService {
    let peers: Peers
    let suspects: Suspects
    let outbox: Outbox

    final class Outbox: Sendable {
        let signal = WakeSignal()
        private let pending = Mutex<ContainerChangeNotice?>(nil)

        func add(_ gone: [String], healthy: HealthyTask? = nil) {
            pending.withLock { pending in
                var notice = pending ?? ContainerChangeNotice(gone: [])
                notice.gone += gone
                if let healthy { notice.healthy = (notice.healthy ?? []) + [healthy] }
                pending = notice
            }
            signal.raise()
        }

        func take() -> ContainerChangeNotice? { pending.withLock { $0.take() } }
    }

    func work() async {
        while (try? await outbox.signal.wait(upTo: .seconds(3600))) != nil {
            // A notice to a dead host would hold up the next one for a second, just when routes are coming back.
            if let hint = outbox.take() { await peers.without(suspects.silent).tell(SwarmAPI.hint, hint) }
        }
    }
}
