import Escaping
package import Estate
package import FoundationEssentials
package import Planning
import Timeouts

/// What is done on a host for its MariaDB: calls of the functions in `member.sh`.
package enum DatabaseCommands {
    /// The seconds allowed for work that grows with the data. It is only a last resort: `member.sh` gives up on a server that makes
    /// no progress, and killing a client would not end its statement.
    package static let longWork = 7 * 86_400

    /// Makes a first cluster of the data that Debian's package made, or that a single server has.
    package static let bootstrap = call("bootstrap", timeout: longWork)

    /// Starts a new cluster's life from this host's data. Fails after `deadline`.
    ///
    /// - Parameter forks: of all members, this one's too; every host that goes on notes them.
    package static func recover(noting forks: [HostDatabase.Fork], until deadline: Date) -> Command {
        call("recover", text(forks), "\(Int(deadline.timeIntervalSince1970))", timeout: longWork)
    }
    /// Fails when the running member has left `position`, or after `deadline`.
    package static func revive(
        noting forks: [HostDatabase.Fork],
        at position: HostDatabase.Position,
        until deadline: Date
    )
        -> Command
    {
        call("revive", text(forks), "\(position.change)", "\(Int(deadline.timeIntervalSince1970))")
    }
    package static func note(_ forks: [HostDatabase.Fork]) -> Command { call("note_forks", text(forks)) }

    /// Does not wait until it has joined.
    package static func join(donors: [String]) -> Command {
        call("join_cluster", donors.joined(separator: ","), timeout: longWork)
    }

    package static let restartAlone = call("restart_server", timeout: longWork)
    package static func restart(donors: [String]) -> Command {
        call("restart", donors.joined(separator: ","), timeout: longWork)
    }

    /// Kills a server that neither stops nor makes progress.
    package static let stop = call("stop", timeout: longWork)

    /// It cannot write what an orderly stop has to, and all wait meanwhile. What it acknowledged is on the disk.
    package static let leave = call("leave")

    /// Ends the connections of a host that is lost, which keep locks until somebody does.
    ///
    /// - Parameter address: the host's private one.
    package static func endConnections(from address: String) -> Command { call("end_connections", address) }

    /// - Parameter stamp: ends the name of the directory, such as `20261126-101500`.
    package static func setAside(_ stamp: String) -> Command { call("set_aside", stamp, timeout: longWork) }

    /// Has the server carry statements out, given by standard input.
    package static func run(within seconds: Int = 10, _ statements: Secret) -> Command {
        Command(
            "sh",
            ["-c", "exec \(client(within: seconds))"],
            input: statements.reveal(),
            timeout: Double(seconds + 900)
        )
    }

    /// Brings the server's own tables to its version, where it says that they are behind.
    package static let upgradeTables = call("upgrade_tables", timeout: longWork)

    /// Finds out how far data goes that was left in the middle, which may take as long as a start.
    package static let findPosition = call("find_position", timeout: longWork)
    /// The status of ``findPosition`` while another process is recovering the data.
    package static let recoveryInProgress: Int32 = 75

    package static func stamp(_ date: Date) -> String {
        date.ISO8601Format().filter { $0.isNumber || $0 == "T" }.replacingBytes("T", with: "-")
    }

    private static func text(_ forks: [HostDatabase.Fork]) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Texts and numbers always encode.
        return forks.isEmpty ? "" : String(decoding: (try? encoder.encode(forks)) ?? Data(), as: UTF8.self)
    }

    /// Answers statements as the server's root, on its socket.
    ///
    /// - Parameter factor: stretches the timeouts. A command in a file takes the estate's, so that the file does not depend on who applies it.
    static func client(within seconds: Int = 10, factor: Int = TimeoutFactor.current) -> String {
        "timeout \(seconds * factor) mariadb --no-defaults --batch --raw --skip-column-names --connect-timeout=\(3 * factor) --user=root --socket=\(DatabaseNames.socket)"
    }

    static func call(_ function: String, _ arguments: String..., timeout: Int = 900, queryTimeout: Int = 10) -> Command
    {
        let values: KeyValuePairs = [
            "data": DatabaseNames.data, "socket": DatabaseNames.socket, "forks": DatabaseNames.forks,
            "position": DatabaseNames.position, "wanted": DatabaseNames.wanted, "new_cluster": DatabaseNames.newCluster,
            "options": DatabaseNames.options, "recovering": DatabaseNames.recovering,
            "client": client(within: queryTimeout),
        ]
        return ShellFile(PackageResources.member_sh).call(function, arguments, values: values, timeout: Double(timeout))
    }
}
