package import EngineTypes
import Estate
import FoundationEssentials
package import Planning

/// Calls elections among the Swarm's managers, which would otherwise wait for 10 to 20 s. See
/// docs/internals/failover.md.
package struct SwarmLeadership: Sendable {
    private static let path = "/etc/trivet/leave-lead"

    /// The script that hands over Swarm leadership. systemd sets MAINPID only while Docker still runs. After a partial
    /// upgrade, only the `.next` binary may have the command.
    private static let script =
        "[ -z \"${MAINPID:-}\" ] || \(HostPaths.binary) hand-over-lead || \(HostPaths.binary).next hand-over-lead\n"

    /// A systemd drop-in that hands over Swarm leadership whenever Docker stops, whether for a reboot, an upgrade or by
    /// hand.
    static let resources: [Resource] = [
        .file(File(path, SealedText(script))),
        .file(
            File(
                "/etc/systemd/system/docker.service.d/trivet-lead.conf",
                SealedText("[Service]\nExecStop=-/bin/sh \(path)\n")
            )
        ),
    ]

    private let manager: String
    private let run: @Sendable (Command) async throws -> CommandResult

    /// Creates a client that can make one Swarm manager start a leader election.
    ///
    /// - Parameter manager: the address and port of the manager that is to stand for election.
    package init(manager: String, run: @escaping @Sendable (Command) async throws -> CommandResult) {
        self.manager = manager
        self.run = run
    }

    /// Returns the manager's ID in Raft, and checks that it accepts Raft's messages. This needs a leader.
    package func identify() async throws -> UInt64 {
        guard let id = Docker.SwarmKitCall.raftID(of: manager, in: try await send(.listNodes)) else {
            throw Failure(.refused, "the Swarm manager's node list has an unexpected format")
        }
        _ = try await send(.send(.unreachable, to: id))
        return id
    }

    package func callElection(raftID: UInt64) async throws { _ = try await send(.send(.timeoutNow, to: raftID)) }

    /// The addresses of the managers that can take over from the leader. The list is empty if fewer than two remain,
    /// since they would have no quorum.
    package static func successors(among nodes: [Docker.Node]) -> [String] {
        let others = nodes.compactMap(\.manager).filter { $0.leader != true && $0.reachability == .reachable }
        return others.count < 2 ? [] : others.compactMap(\.address)
    }

    private func send(_ call: Docker.SwarmKitCall) async throws -> [UInt8] {
        let command = ShellFile(PackageResources.lead_sh).call(
            "grpc",
            ["https://\(manager)/\(call.method)"],
            shell: ["sh"],
            input: Data(call.body).base64EncodedString(),
            timeout: 5
        )
        let result = try await run(command)
        guard result.succeeded, let response = Data(base64Encoded: result.output) else {
            throw Failure(
                .refused,
                result.errors.isEmpty ? "the response is not valid gRPC" : Failure.tail(result.errors, lines: 1)
            )
        }
        return Array(response)
    }
}
