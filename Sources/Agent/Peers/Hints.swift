import AgentAPI
import FoundationEssentials
import ServiceLifecycle
import Synchronization

/// Notifies peers immediately when local containers change. Changes that occur during a send are batched into the next
/// one.
struct HintSender: Service {
    let peers: Peers
    let outbox: Outbox

    final class Outbox: Sendable {
        let signal = WakeSignal()
        private let pending = Mutex<[String]?>(nil)

        func add(_ gone: [String]) {
            pending.withLock { $0 = ($0 ?? []) + gone }
            signal.raise()
        }

        func take() -> ContainerChangeNotice? {
            pending.withLock { pending in
                defer { pending = nil }
                return pending.map { ContainerChangeNotice(gone: $0) }
            }
        }
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while (try? await outbox.signal.wait(upTo: .seconds(3600))) != nil {
                if let hint = outbox.take() { await peers.tell(SwarmAPI.hint, hint) }
            }
        }
    }
}
