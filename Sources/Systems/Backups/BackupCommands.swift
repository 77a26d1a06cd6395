import EngineTypes
import Escaping
package import Estate
package import Planning

/// The short steps of backups, except those of files. Most of them call a function in `backups.sh`.
package enum BackupCommands {
    /// The exit statuses of backup jobs. Any other status comes from restic.
    package enum Status {
        package static let missing = 84
        package static let present = 85
        /// The dump was incomplete, so nothing was saved.
        package static let incompleteDump = 90
        /// The host's database member is not synced.
        package static let behind = 91
        package static let noRoom = 92
        /// A restore test found that the restored data does not match the original.
        package static let differs = 93
        /// The host's binary logs do not reach back to the backup.
        package static let noChanges = 94
        /// There are expired backups, but the repository is append-only for hosts.
        package static let needsPruning = 95
        /// A backup is dated in the future.
        package static let ahead = 96
        /// The repository could not be read for a restore or a restore test.
        package static let away = 97
        /// The restore of a stack's dump failed before it changed any data.
        package static let unchanged = 98
        /// A stack's dump was not saved, because it is empty or much smaller than the previous one.
        package static let implausible = 99
        /// A stack's dump is complete, but no throwaway server could be started to load it.
        package static let untested = 100
    }

    package static let restic = BackupsSystem.program
    static let file = ShellFile(PackageResources.dump_sh + PackageResources.backups_sh)

    static func call(_ function: String, _ arguments: [String] = []) -> Command {
        file.call(function, arguments, shell: ["bash"])
    }

    /// Creates the repository if it does not exist.
    package static func prepare(_ target: BackupTarget) -> Command {
        if case .directory(let path) = target { call("prepare", [path]) } else { call("prepare", [""]) }
    }

    /// The user name of the restic key whose password is on the recovery sheet, the operator's record for disaster
    /// recovery.
    package static let sheetUser = "sheet"

    /// Adds the password on standard input as a key of the repository.
    package static let addKey = call("add_key", [sheetUser])

    /// Follows a service's name in the saved list of images, in the entry for the image that its Compose file names. Only
    /// a service that takes releases has that entry.
    package static let declaredSuffix = " declared"

    package static func saveCertificates(estate: String) -> Command {
        Command(
            restic,
            ["backup", "--json", "--host", estate, "--tag", "\(BackupItem(.certificates))", EdgeSystem.certificates]
        )
    }

    package static func restoreCertificates(_ restore: BackupRestore) -> Command {
        call("restore_certificates", [restore.snapshot.id, EdgeSystem.home, EdgeSystem.user])
    }

    /// Lists the databases to back up, without MariaDB's system databases. Empty databases are skipped, so that an
    /// empty dump does not become the latest backup of a database that was lost.
    package static let databases = call(
        "list_databases",
        [
            """
            SELECT DISTINCT table_schema FROM information_schema.tables
            JOIN information_schema.schemata ON schema_name = table_schema
            WHERE schema_comment <> \(Quote.sqlString(DatabaseNames.unfinished)) AND table_schema NOT IN (\(ownDatabases))
            AND NOT EXISTS (SELECT 1 FROM information_schema.schemata AS swap
                WHERE \(DatabaseNames.isSwapRecord)
                AND LOCATE(CONCAT('/', table_schema, '/'), CONCAT('/', swap.schema_name, '/', swap.schema_comment)) > 0)
            """
        ]
    )

    private static let ownDatabases = DatabaseNames.ownDatabases.sorted().map(Quote.sqlString).joined(separator: ", ")

    /// Prints the Unix time at which the oldest binary log starts.
    package static let changes = call("first_change")

    private static let dump = [
        "mariadb-dump", "--no-defaults", "--user=root", "--socket=\(DatabaseNames.socket)", "--skip-dump-date",
    ]

    package static func saveDatabase(_ name: String, estate: String) -> Command {
        // Record the binary log position, from which a point-in-time restore replays changes.
        let arguments = DatabaseDump.arguments(name, options: ["--skip-dump-date", "--master-data=2", "--gtid"])
        return saveDump(BackupItem(.database, name), estate, [DatabaseDump.function] + arguments, by: "save_database")
    }

    package static func saveUsers(estate: String) -> Command {
        saveDump(BackupItem(.users), estate, dump + ["--system=users"])
    }

    /// Backs up the output of a program as one file, but only if the program succeeds.
    package static func saveOutput(of program: Command, as file: String, of item: BackupItem, estate: String) -> Command
    {
        let marking = ["sh", "-c", #""$@" && printf '\n-- Dump completed\n'"#, "sh", program.executable]
        return call("save_dump", [estate, "\(item)", file] + marking + program.arguments)
    }

    static func saveDump(
        _ item: BackupItem,
        _ estate: String,
        _ dump: [String],
        by function: String = "save_dump"
    ) -> Command {
        // Give each item its own file name, because restic groups snapshots by path.
        call(function, [estate, "\(item)", "\(item.name.isEmpty ? item.kind.rawValue : item.name).sql"] + dump)
    }
}
