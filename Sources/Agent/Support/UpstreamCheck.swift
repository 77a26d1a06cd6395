import FoundationEssentials
import Glibc
import NIOCore
import NIOPosix
import Systems

/// Does what a route leads to take connections? Swarm calls a task without a health check running as soon as its process
/// is, whatever port it listens on.
struct UpstreamCheck: Sendable {
    var deadline = TimeAmount.milliseconds(500)
    /// Seconds that a program may take until it listens.
    var patience = 15
    var now: @Sendable () -> Date = { Date() }

    /// The table's statuses, with a problem on each route that has an upstream which refuses.
    func statuses(of table: RoutingTable) async -> [RouteStatus] {
        let refusing = await refusing(table.routes.flatMap(\.upstreams))
        return zip(table.statuses, table.routes).map { status, route in
            var status = status
            let hosts = route.upstreams.filter { refusing.contains($0.task) && !isYoung($0) }.map(\.node)
            if let first = hosts.first { status.problem = Self.problem(route, first: first, count: hosts.count) }
            return status
        }
    }

    private func isYoung(_ upstream: RoutingTable.Upstream) -> Bool {
        upstream.since.map { Int(now().timeIntervalSince1970) - $0 < patience } ?? false
    }

    private static func problem(_ route: RoutingTable.Route, first: String, count: Int) -> String {
        let place = count == 1 ? first : "\(first) and \(count - 1) more"
        return "\(route.service) on \(place) refuses connections: does it listen on its route's port, on all addresses?"
    }

    /// The tasks whose ports answer with a reset. Silence is no refusal: a host that is gone is told of elsewhere.
    private func refusing(_ upstreams: [RoutingTable.Upstream]) async -> Set<String> {
        await withTaskGroup(of: String?.self) { group in
            for upstream in upstreams {
                group.addTask { await refuses(upstream.address, upstream.port) ? upstream.task : nil }
            }
            return await group.reduce(into: []) { tasks, task in
                if let task { tasks.insert(task) }
            }
        }
    }

    func refuses(_ address: String, _ port: Int) async -> Bool { await knock(address, port) == .refusal }

    /// Neither an answer nor a refusal: not even a kernel is there.
    func isSilent(_ address: String, _ port: Int) async -> Bool { await knock(address, port) == .silence }

    private enum Answer { case connection, refusal, silence }

    private func knock(_ address: String, _ port: Int) async -> Answer {
        do {
            let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .connectTimeout(deadline)
                .connect(host: address, port: port).get()
            try? await channel.close()
            return .connection
        } catch let error as IOError {
            return error.errnoCode == ECONNREFUSED ? .refusal : .silence
        } catch let error as NIOConnectionError {
            let codes = error.connectionErrors.map { ($0.error as? IOError)?.errnoCode }
            return codes.contains(ECONNREFUSED) ? .refusal : .silence
        } catch {
            return .silence
        }
    }
}
