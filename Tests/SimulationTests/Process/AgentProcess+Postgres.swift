import Planning
import Systems

@testable import Agent

extension AgentProcess: PostgresMemberProbe {
    private var postgres: PatroniModel.Member { world.patroni.members[host.number] }

    func fencedAddresses() async throws -> Set<String> { try await locally { [self] in postgres.fenced } }
    func link() async throws -> CalledElection.Link { try await locally { [self] in world.patroni.link(of: host) } }
    func keys() async throws -> PatroniKeys { try await inEtcd { [self] in world.patroni.keys } }

    func fence(_ addresses: Set<String>) async throws {
        let fails = host.isUnreliable && world.scheduler.chance(percent: 50)
        try await locally { [self] in if !fails { postgres.fenced = addresses } }
        if fails { throw Failure(.failed, "nft has failed") }
    }

    func commit(_ transaction: EtcdTransaction) async throws -> Bool {
        try await inEtcd { [self] in world.patroni.commit(transaction) }
    }

    private func locally<Value: Sendable>(_ body: @escaping () -> Value) async throws -> Value {
        try await wait { reply in
            host.after(milliseconds: 5...40) { [self] in
                if isAlive { reply.succeed(body()) }
            }
        }
    }

    /// A request can take effect long after its caller has given up.
    private func inEtcd<Value: Sendable>(_ body: @escaping () -> Value) async throws -> Value {
        try await wait { reply in
            world.scheduler.after(.seconds(1)) { reply.fail(Failure(.timeout, "etcd does not respond")) }
            transmit { [self] in
                guard world.network.isInMajority(host) else { return }
                let value = body()
                transmit { reply.succeed(value) }
            }
        }
    }
}
