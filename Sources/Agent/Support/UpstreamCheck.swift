import Estate
import FoundationEssentials
import Glibc
import Hosts
import NIOCore
import NIOPosix
import Systems
import Timeouts

/// Checks whether the tasks behind a route accept TCP connections. Without a health check, Swarm reports a task as
/// running even if it listens on the wrong port.
struct UpstreamCheck: Sendable {
    var deadline = TimeAmount.milliseconds(500)
    /// The grace period for a new task to start listening, in seconds.
    var graceSeconds = 15
    /// Returns the host's address on the bridge of the Swarm's tasks.
    var bridgeAddress: @Sendable () -> String? = {
        let devices = (try? System.enumerateDevices()) ?? []
        return devices.first { $0.name == "docker_gwbridge" && $0.address?.protocol == .inet }?.address?.ipAddress
    }

    /// Returns the status of each route, with a problem if one of its upstreams refuses connections.
    func statuses(of table: RoutingTable) async -> [RouteStatus] {
        let refusing = await refusing(table.routes.flatMap(\.upstreams).unique)
        return zip(table.statuses, table.routes).map { status, route in
            var status = status
            let hosts = route.upstreams.filter { refusing.contains($0) && !isYoung($0) }.map(\.node)
            if let first = hosts.first { status.problem = Self.problem(route, first: first, count: hosts.count) }
            if let port = status.relayedPort, !Self.listens(at: port, for: status.host) {
                status.problem = "the port is not set up on the hosts: run `trivet apply`"
            }
            return status
        }
    }

    /// Returns the routes whose outside targets accept no connection from this host.
    static func unreachableTargets(of rules: EdgeRules) async -> [String] {
        let check = UpstreamCheck(deadline: .milliseconds(1500))
        return await withTaskGroup(of: String?.self, returning: [String].self) { group in
            for (route, options) in rules.routes {
                guard let target = options.outside else { continue }
                group.addTask { await check.probe(target.host, target.port) == .connection ? nil : route }
            }
            var routes: [String] = []
            for await case let route? in group { routes.append(route) }
            return routes.sorted()
        }
    }

    private static func listens(at port: Int, for route: String) -> Bool {
        HostFile.text(PortRelay.socketFile(for: port)).map { PortRelay.isSocket($0, for: route) } ?? false
    }

    private func isYoung(_ upstream: RoutingTable.Upstream) -> Bool {
        upstream.since.map { TaskClock.unixTime - $0 < graceSeconds } ?? false
    }

    private static func problem(_ route: RoutingTable.Route, first: String, count: Int) -> String {
        let place = count == 1 ? first : "\(first) and \(count - 1) more"
        return
            "\(route.service) on \(place) refuses connections: it may still be starting, which a health check would wait for. If not, it must listen on its route's port, on all addresses"
    }

    /// Returns the upstreams that refuse connections. Timeouts do not count, because dead hosts are reported elsewhere.
    private func refusing(_ upstreams: [RoutingTable.Upstream]) async -> [RoutingTable.Upstream] {
        await withTaskGroup(of: RoutingTable.Upstream?.self) { group in
            for upstream in upstreams {
                group.addTask { await probe(upstream) == .refusal ? upstream : nil }
            }
            return await group.reduce(into: []) { all, upstream in
                if let upstream { all.append(upstream) }
            }
        }
    }

    enum ProbeResult { case connection, refusal, silence }

    /// A single host has the loopback address, at which Docker's proxy accepts connections in place of the task.
    func address(of upstream: RoutingTable.Upstream) -> String {
        (upstream.address == "127.0.0.1" ? bridgeAddress() : nil) ?? upstream.address
    }

    func probe(_ upstream: RoutingTable.Upstream) async -> ProbeResult {
        await probe(address(of: upstream), upstream.port)
    }

    func probe(_ address: String, _ port: Int) async -> ProbeResult {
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
