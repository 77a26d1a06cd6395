import FoundationEssentials
import Hummingbird
import NIOCore
import Planning
import Systems

/// The agent's HTTP handlers for the local database member, the local router and the sessions of all routers.
struct DatabaseHandlers: Sendable {
    let host: String
    let controller: DatabaseController
    let writer: WriterController
    let router: RouterClient
    let peers: Peers

    func add(to router: Router<BasicRequestContext>) {
        addLeave(to: router)
        addSessions(to: router)
        router.serve(DatabaseAPI.member) { _ in
            guard let state = await controller.state() else {
                throw AgentResponses.Refusal(
                    .serviceUnavailable,
                    "this host has no database member, or has not checked it yet"
                )
            }
            return state
        }
        router.serve(DatabaseAPI.claim) { call in
            guard let claim = try? await call.body() else {
                throw AgentResponses.Refusal(.badRequest, "a recovery vote request needs a host and a Galera position")
            }
            // Let a peer request a recovery vote only for itself, because the vote commits this host for a minute.
            guard Sender.isHost(claim.host) else { throw PeerAllowlist.refusal }
            return await controller.answer(claim)
        }
        router.serve(DatabaseAPI.recover) { call in
            guard let request = try? await call.body() else {
                throw AgentResponses.Refusal(.badRequest, "the body is not a valid recovery request")
            }
            do {
                try await controller.recover(request)
                return DatabaseReply()
            } catch {
                return DatabaseReply(failure: Planning.Failure.of(error, while: "the recovery"))
            }
        }
    }

    /// Adds the route that moves the writer away before the member stops or the host shuts down.
    private func addLeave(to router: Router<BasicRequestContext>) {
        router.serve(DatabaseAPI.leave) { _ in
            do {
                return DatabaseReply(writer: try await writer.leave())
            } catch {
                return DatabaseReply(failure: Planning.Failure.of(error, while: "moving the writer"))
            }
        }
    }

    private func addSessions(to router: Router<BasicRequestContext>) {
        router.serve(DatabaseAPI.sessions) { _ in
            try await self.router.sessions()
        }
        router.serve(DatabaseAPI.estateSessions) { _ in
            await EstateSessions.read(host: host, router: self.router, peers: peers)
        }
    }
}

extension EstateSessions {
    /// Collects the sessions of all routers through their hosts' agents.
    static func read(host: String, router: RouterClient, peers: Peers) async -> EstateSessions {
        async let others = peers.ask(DatabaseAPI.sessions)
        var hosts: [String: [DatabaseSession]] = [:]
        var missing: [String: String] = [:]
        do { hosts[host] = try await router.sessions() } catch { missing[host] = "\(error)" }
        for reply in await others {
            hosts[reply.peer.name] = reply.value
            missing[reply.peer.name] = reply.problem
        }
        return EstateSessions(hosts, missing: missing)
    }
}
