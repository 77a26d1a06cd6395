import Escaping
import Estate
package import FoundationEssentials
package import Planning

/// The commands that hosts run to roll data back to a restore point.
extension RestorePoint {
    package func changedFiles(of volume: String, since: Date) -> Command {
        let script = #"cd "$0" && find . -type f -newerct "@$1" -printf '%P\n' | head -n 10008"#
        return Command(
            "sh",
            ["-c", script, "\(VolumeConfig.root)/volumes/\(volume)", "\(Int(since.timeIntervalSince1970) - 1)"],
            timeout: 600
        ).whileProgressing
    }

    /// Builds a query for the tables changed since the restore point. It can miss some, because MariaDB forgets update
    /// times on restart.
    package func changedTables(of database: String) -> Command {
        let since = "FROM_UNIXTIME(\(Int(time.timeIntervalSince1970)))"
        return DatabaseCommands.run(
            Secret(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = \(Quote.sqlString(database)) AND (create_time >= \(since) OR update_time >= \(since)) ORDER BY 1"
            )
        )
    }
}
