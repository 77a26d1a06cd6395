import Estate
package import Planning

/// Runs a command on one host, directly or through SSH.
package typealias CommandRunner = @Sendable (Command) async throws -> CommandResult

/// The calls of the functions in `postgres.sh`.
package enum PostgresCommands {
    private static let file = ShellFile(PackageResources.postgres_sh)
    static let archiver = String(decoding: PackageResources.archive_sh, as: UTF8.self)

    static let look = call("look", EtcdSystem.startFiles)
    static let restartEtcd = Command("systemctl", ["restart", PostgresNames.etcdUnit])
    package static let activity = call("activity")
    static let dataSize = call("data_size")
    static let stepDown = call("step_down", timeout: 900)
    package static let setAside = call("set_aside", timeout: 1200)

    static func found(_ member: PostgresCluster.Member, version: Int) -> Command {
        call("found", ["\(version)", "\(member.host)=\(EtcdSystem.peerURL(of: member.address))"], timeout: 300)
    }

    /// - Parameter peers: the name and the peer URL of every member of etcd, including this one.
    static func join(_ peers: [(name: String, url: String)], version: Int) -> Command {
        call("start_etcd", ["\(version)", "existing", peers.map { "\($0.name)=\($0.url)" }.joined(separator: ",")])
    }

    static func startPatroni(version: Int) -> Command { call("start_patroni", ["\(version)"], timeout: 1200) }

    static func convert(from old: Int, to new: Int) -> Command {
        call("convert", ["\(old)", "\(new)", "\(PostgresSpec.serverPort)"], timeout: 1200).whileProgressing
    }

    static func giveUpCopy(from old: Int, to new: Int) -> Command {
        call("give_up_copy", ["\(old)", "\(new)"], timeout: 1200)
    }

    static func switchVersion(from old: Int, to new: Int) -> Command {
        call("switch_version", ["\(old)", "\(new)"], timeout: 1200)
    }

    private static func call(_ function: String, _ arguments: [String] = [], timeout: Double = 60) -> Command {
        let paths: KeyValuePairs = [
            "home": PostgresNames.home, "state": PostgresNames.state, "etcd_data": EtcdSystem.data,
            "start_mark": EtcdSystem.startMark, "cluster": PostgresNames.config,
        ]
        return file.call(function, arguments, values: paths, timeout: timeout)
    }
}
