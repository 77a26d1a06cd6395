import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import Synchronization
import Systems
import Timeouts

/// Keeps the certificates identical on all hosts. One host obtains and renews them with Caddy or lego, and the other
/// hosts copy them.
struct CertificateController: CancellableService {
    struct Memory {
        var selector = ACMEHostSelector()
    }

    let host: String
    let wayIn: IngressSettings
    let files: CertificateFiles?
    let peers: Peers
    let suspects: Suspects
    let table: RoutingTableController
    let board: ObservableCertificates
    let logger: Logger

    func work() async {
        await withDiscardingTaskGroup { group in
            if let files, let acme = wayIn.acme, acme.dns != nil {
                let runner = LegoRunner(acme: acme, files: files, board: board, logger: logger)
                group.addTask { await runner.run() }
            }
            group.addTask { await repeatPasses() }
        }
    }

    private func repeatPasses() async {
        // A test sets this variable, so that it need not wait ten minutes for another host to take over.
        let seconds = Int(ProcessInfo.processInfo.environment["TRIVET_ACME_TAKEOVER"] ?? "")
        var memory = Memory(selector: ACMEHostSelector(takeoverDelay: seconds.map { Duration.seconds($0) }))
        let start = TaskClock.now
        repeat { await pass(&memory, now: TaskClock.now - start) } while (try? await pause()) != nil
    }

    /// Waits for the next pass: two seconds while a certificate is missing, and up to a minute otherwise.
    private func pause() async throws {
        let missing = wayIn.names(with: await table.current()).subtracting(board.certificates?.names ?? [])
        let isWaiting = missing.contains { wayIn.expectsACMECertificate($0) || wayIn.internalNames.contains($0) }
        try await isWaiting ? SharedTimer.wait(.seconds(2)) : table.waitForNextCheck(.seconds(5))
    }

    func pass(_ memory: inout Memory, now: Duration) async {
        let before = board.certificates
        defer { if board.certificates != before { table.changed.raise() } }
        var certificates = EdgeCertificates(pairs: own())
        if let files {
            let silent = suspects.current
            let names = Set(peers.all.filter { silent.contains($0.address) }.map(\.name))
            let orderer = memory.selector.next(hosts: [host] + peers.all.map(\.name), silent: names, now: now)
            await copyFromPeers(into: files, from: orderer, except: silent)
            if orderer == host {
                certificates.source = .here
            } else if let peer = peers.all.first(where: { $0.name == orderer }) {
                certificates.source = .host(peer.address)
            }
            let current = await table.current()
            let routes = wayIn.names(with: current)
            let stored = files.all()
            certificates.pairs += pairs(for: routes, from: stored)
            // Without the routes, it is unknown whether a wildcard covers the console's name.
            let due = orderer == host && current != nil ? dueOrders(for: routes, stored: stored) : []
            board.put(certificates, ordering: orderer, dueOrders: due)
        } else {
            board.put(certificates, ordering: nil)
        }
    }

    private func pairs(for names: Set<String>, from stored: [SharedCertificate]) -> [EdgeCertificates.Pair] {
        let served = wayIn.servedNames(among: names, stored: Set(stored.map(\.name)))
        return stored.compactMap { entry -> EdgeCertificates.Pair? in
            guard let names = served[entry.name] else { return nil }
            return EdgeCertificates.Pair(names: names, chain: entry.chain, key: Secret(entry.key), until: entry.until)
        }
    }

    private func dueOrders(for names: Set<String>, stored: [SharedCertificate]) -> [String] {
        var lifetimes: [String: CertificateLifetime] = [:]
        for entry in stored where wayIn.usesDNSChallenge(entry.name) {
            lifetimes[entry.name] = CertificateFiles.lifetime(of: entry.chain)
        }
        return wayIn.dueOrders(among: names, stored: lifetimes, now: TaskClock.unixTime)
    }

    /// Reads the certificate for private names. The estate's certificate authority signs it, and `trivet apply`
    /// installs it.
    private func own() -> [EdgeCertificates.Pair] {
        let names = wayIn.privatelySignedNames
        guard !names.isEmpty, let chain = HostFile.text(EdgeSystem.internalCertificate),
            let key = HostFile.text(EdgeSystem.internalKey), let until = CertificateFiles.end(of: chain)
        else { return [] }
        return [EdgeCertificates.Pair(names: names, chain: chain, key: Secret(key), until: until)]
    }

    private func copyFromPeers(into files: CertificateFiles, from orderer: String?, except silent: Set<String>) async {
        let answers = await peers.without(silent).ask(EdgeAPI.certificates)
        var own = Dictionary(files.all().map { ($0.name, $0) }) { first, _ in first }
        lazy var authorities = CertificateAuthorities(
            files: [CertificateAuthorities.machine, wayIn.acme?.root].compactMap(\.self)
        )
        for reply in answers {
            for known in reply.value ?? [] where known.until != own[known.name]?.until {
                let route = EdgeAPI.certificate.filling(CertificateFiles.fileName(of: known.name))
                guard let entry = try? await peers.ask(reply.peer, route, NoContent()).get(),
                    await isBetter(entry, than: own[entry.name], authorities, isOrdered: reply.peer.name == orderer)
                else { continue }
                do {
                    try files.write(entry)
                    own[entry.name] = entry
                } catch {
                    logger.warning("cannot store a certificate", metadata: ["problem": "\(error)"])
                }
            }
        }
    }

    private func isBetter(
        _ entry: SharedCertificate,
        than own: SharedCertificate?,
        _ authorities: CertificateAuthorities,
        isOrdered: Bool
    ) async -> Bool {
        guard let offered = await authorities.rank(entry) else { return false }
        var present: CertificateRank?
        if let own { present = await authorities.rank(own) }
        let now = TaskClock.unixTime
        return offered.replaces(present, isOrdered: isOrdered, isPublic: wayIn.acme?.root == nil, now: now)
    }
}

/// Shares the certificates that Caddy should serve with ``CaddyController`` and the status endpoints.
final class ObservableCertificates: Sendable {
    private struct State {
        var certificates: EdgeCertificates?
        var ordering: String?
        var dueOrders: [String] = []
        var orderErrors: [String: String] = [:]
        var stalledOrders: [String: String] = [:]
        var orderRound = 0
    }

    private let state = Mutex(State())

    /// The certificates to serve, or nil until the peers have been queried. Caddy keeps its current ones until then.
    var certificates: EdgeCertificates? { state.withLock { $0.certificates } }
    var ordering: String? { state.withLock { $0.ordering } }
    /// The names that this host must order by DNS-01.
    var dueOrders: [String] { state.withLock { $0.dueOrders } }
    /// The error of the last DNS-01 order, for each name that is still due.
    var orderErrors: [String: String] { state.withLock { $0.orderErrors } }

    /// The reason why Caddy's order has failed, for each name whose DNS record promises no better result.
    var stalledOrders: [String: String] {
        get { state.withLock { $0.stalledOrders } }
        set { state.withLock { $0.stalledOrders = newValue } }
    }
    /// A number that grows whenever Caddy must start its pending orders again.
    var orderRound: Int { state.withLock { $0.orderRound } }

    func restartOrders() { state.withLock { $0.orderRound += 1 } }

    func note(_ error: String?, for name: String) { state.withLock { $0.orderErrors[name] = error } }

    func put(_ certificates: EdgeCertificates, ordering: String?, dueOrders: [String] = []) {
        state.withLock { state in
            state.certificates = certificates
            state.ordering = ordering
            state.dueOrders = dueOrders
            state.orderErrors = state.orderErrors.filter { dueOrders.contains($0.key) }
        }
    }
}
