import Hosts
import Logging
import Systems
import Timeouts

/// Makes Caddy repeat a failed certificate order as soon as the name's DNS record changes.
struct OrderWatcher: CancellableService {
    private struct Memory {
        var retries: OrderRetries
        /// The error of each name whose order has failed since the last retry.
        var failures: [String: String] = [:]
        /// The Unix time of the last retry. Caddy logs a failure at least every six hours.
        var since = TaskClock.unixTime - 7 * 3600
        var turn = 0
    }

    /// The most names that are looked up in one pass. The others take turns.
    private static let batch = 10

    let wayIn: IngressSettings
    let table: RoutingTableController
    let board: ObservableCertificates
    let logger: Logger

    func work() async {
        var memory = Memory(retries: OrderRetries(ownAddresses: wayIn.addresses ?? []))
        let start = TaskClock.now
        while true {
            let missing = await missingNames()
            await pass(missing, &memory, now: TaskClock.now - start)
            do {
                try await missing.isEmpty ? table.waitForNextCheck(.seconds(5)) : SharedTimer.wait(.seconds(3))
            } catch { return }
        }
    }

    /// The names that Caddy on this host is to order.
    private func missingNames() async -> Set<String> {
        guard let certificates = board.certificates, certificates.source == .here else { return [] }
        return wayIn.names(with: await table.current()).subtracting(certificates.names).filter {
            wayIn.expectsACMECertificate($0) && !wayIn.usesDNSChallenge($0)
        }
    }

    private func pass(_ missing: Set<String>, _ memory: inout Memory, now: Duration) async {
        memory.retries.keep(missing)
        memory.failures = memory.failures.filter { missing.contains($0.key) }
        let pending = missing.subtracting(memory.failures.keys)
        if !pending.isEmpty {
            let refusals = await CertificateErrorLog.refusals(of: pending.sorted(), since: "@\(memory.since)")
            memory.failures.merge(refusals.mapValues(\.words)) { $1 }
        }
        let failed = memory.failures.keys.sorted()
        let names = (0..<min(Self.batch, failed.count)).map { failed[(memory.turn + $0) % failed.count] }
        memory.turn += names.count
        var stalled = board.stalledOrders.filter { failed.contains($0.key) }
        var changed: [String] = []
        for name in names {
            let lookup = NameRecords { try await Shell.run($0) }
            let records = await lookup.records(of: name, known: memory.retries.records(of: name))
            if let records, memory.retries.shouldRetry(name, records: records, now: now) { changed.append(name) }
            stalled[name] =
                records?.isEmpty == true
                ? IngressSettings.missingRecord(to: wayIn.addresses ?? []) : memory.failures[name]
        }
        board.stalledOrders = changed.isEmpty ? stalled : [:]
        guard !changed.isEmpty else { return }
        logger.info("ordering certificates again", metadata: ["names": "\(changed.joined(separator: ", "))"])
        memory.failures = [:]
        memory.since = TaskClock.unixTime
        board.restartOrders()
        table.changed.raise()
    }
}
