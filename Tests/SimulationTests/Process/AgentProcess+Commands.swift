import Hosts
import Planning
import Platform
import Systems

@testable import Agent

extension CommandResult {
    static let success = CommandResult(status: 0)

    static func printing(_ output: String) -> CommandResult { CommandResult(status: 0, output: output) }
    static func failure(_ errors: String) -> CommandResult { CommandResult(status: 1, errors: errors) }
}

extension AgentProcess: CommandStandIn {
    func run(_ command: Command) async throws -> CommandResult {
        try await wait { reply in
            world.scheduler.after(.seconds(command.timeout)) {
                if reply.isAwaited { reply.fail(Failure(.timeout, "\(command.executable) did not finish in time")) }
            }
            host.after(milliseconds: 5...80) { if reply.isAwaited { self.perform(command, reply) } }
        }
    }

    private func perform(_ command: Command, _ reply: Reply<CommandResult>) {
        switch command.executable {
        case "ceph", "rados", "python3":
            poll(reply, until: { self.world.ceph.isReachable(from: self.host) }) { self.sendToCeph(command, reply) }
        case "nft":
            host.firewall.load(command.input ?? "", at: world.now)
            reply.succeed(.success)
        case "systemctl" where command.arguments == ["start", Mount.unit]:
            host.mount.start()
            poll(reply, until: { self.host.mount.client != nil }) { reply.succeed(.success) }
        case "systemctl" where command.arguments.last == Mount.unit:
            host.mount.stop()
            reply.succeed(.success)
        case "systemctl" where command.arguments == ["restart", NodePause.unit]:
            host.resumeUnit.restart()
            reply.succeed(.success)
        case "systemctl" where command.arguments == ["reboot"]:
            host.packages.reboot()
            reply.succeed(.success)
        case "cat" where command == HostReboot.boot: reply.succeed(.printing("\(host.bootID)\n"))
        case "docker" where command.arguments.starts(with: ["node", "update"]):
            poll(reply, until: { self.host.runsEngines && self.world.swarm.serves(self.host) }) {
                DockerAPI(host: self.host).updateNode(command.arguments)
                reply.succeed(.success)
            }
        // Patroni's API has no model, so a primary is not handed over before a reboot, and an election follows.
        case "curl" where command.arguments.last?.hasSuffix("/patroni") == true:
            reply.succeed(.failure("Connection refused"))
        // The models have no stalled connections to close and no log to search.
        case "ss", "journalctl": reply.succeed(.success)
        case "sh": call(ScriptCall(command), reply)
        default: world.fail("The simulation has no model of \(command.title).")
        }
    }

    /// Sends a command to Ceph. Once it is on its way, it takes effect even if its sender has given up or died.
    private func sendToCeph(_ command: Command, _ reply: Reply<CommandResult>) {
        if command.arguments.contains("get") { host.reach(.lockingVolume) }
        if command.arguments.contains("break") { host.reach(.releasingVolume) }
        let isDelayed = world.ceph.isSlow && !command.arguments.contains("info") && world.scheduler.chance(percent: 70)
        transmit { [self] in
            world.scheduler.after(milliseconds: isDelayed ? 2000...15_000 : 0...0) { [self] in
                let result = CephCommands(ceph: world.ceph).run(command)
                transmit { reply.succeed(result) }
            }
        }
    }

    private func call(_ call: ScriptCall, _ reply: Reply<CommandResult>) {
        switch call.function {
        case "grpc": reply.succeed(SwarmKitAPI(host: host).respond(to: call))
        case "arrive" where call.arguments.contains { ["has_volume", "has_files"].contains($0) }:
            poll(reply, until: { self.host.mount.access != .hangs }) {
                reply.succeed(self.host.mount.access == .works ? .success : .failure("Permission denied"))
            }
        case "look": reply.succeed(host.packages.listing)
        case "download": reply.succeed(.success)
        case "install":
            host.packages.install()
            host.after(milliseconds: 500...3000) { reply.succeed(.success) }
        default: host.member.run(call, reply)
        }
    }

    /// Keeps a command waiting until the condition holds, unless its caller has given up.
    private func poll(
        _ reply: Reply<CommandResult>,
        until isReady: @escaping () -> Bool,
        then finish: @escaping () -> Void
    ) {
        guard reply.isAwaited else { return }
        guard !isReady() else { return finish() }
        host.after(milliseconds: 100...500) { self.poll(reply, until: isReady, then: finish) }
    }
}

/// The call in the last line of a ``ShellFile``'s script.
struct ScriptCall {
    let function: String
    let arguments: [String]
    let input: String?

    init(_ command: Command) {
        let line = String((command.arguments.last ?? "").reversed().prefix { $0 != "\n" }.reversed())
        // None of the arguments contains a space or a quote of its own.
        let words: [String] = line.split(separator: " ").map { $0.filter { $0 != "'" } }
        function = words[0]
        arguments = Array(words.dropFirst())
        input = command.input
    }
}
