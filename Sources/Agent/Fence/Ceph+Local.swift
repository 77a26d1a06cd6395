internal import Engines
internal import Hosts
internal import Planning
internal import Systems

extension Ceph.Client {
    /// With the tools on this host.
    ///
    /// - Parameter user: with `client.` in front.
    static func local(_ user: String) -> Ceph.Client {
        Ceph.Client(user: String(user.dropFirst("client.".count))) { program, arguments, deadline in
            let seconds = deadline / .seconds(1)
            do {
                let isStatus = program == "ceph" && arguments.suffix(2) == ["json", "status"]
                if isStatus { return try await status(as: user, within: seconds) }
                let result = try await Shell.run(Command(program, arguments, timeout: seconds))
                return Ceph.Output(status: result.status, output: result.output, errors: result.errors)
            } catch let failure as Planning.Failure where failure.kind == .timeout {
                return nil
            }
        }
    }

    /// The most frequent question goes past Ceph's command line, which first loads the description of every command.
    private static func status(as user: String, within seconds: Double) async throws -> Ceph.Output {
        let order = CephOrder("status", ["format": .text("json")])
        var command = CephSpeaker.command([order], as: user, patience: max(1, Int(seconds) - 1))
        command.timeout = seconds
        let result = try await Shell.run(command)
        guard let answer = CephSpeaker.answers(result)?.first else {
            return Ceph.Output(status: 1, errors: result.errors)
        }
        return Ceph.Output(
            status: Int32(clamping: answer.status.magnitude),
            output: answer.output,
            errors: answer.words
        )
    }
}
