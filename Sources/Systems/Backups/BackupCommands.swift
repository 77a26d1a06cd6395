import EngineTypes
import Escaping
package import Estate
package import Planning

/// What a host does for backups, but with volumes: calls of the functions in `backups.sh`.
package enum BackupCommands {
    /// The functions' own statuses; others are those of restic.
    package enum Status {
        package static let missing = 84
        package static let present = 85
        /// A dump did not come to its end, and nothing was saved.
        package static let brokenOff = 90
        /// The member of the database is not synced.
        package static let behind = 91
        package static let noRoom = 92
        /// What a backup holds is not what it is of.
        package static let differs = 93
        /// The host's changes do not go back to the backup.
        package static let noChanges = 94
        /// Backups have had their time, and hosts may not remove them.
        package static let untidy = 95
        /// A backup is of a time to come.
        package static let ahead = 96
        /// What was to be tried could not be read at all.
        package static let away = 97
    }

    package static let restic = BackupsSystem.program
    private static let file = ShellFile(
        PackageResources.repository_sh + PackageResources.dump_sh + PackageResources.backups_sh
    )

    static func call(
        _ function: String,
        _ arguments: [String] = [],
        values: KeyValuePairs<String, String> = [:]
    ) -> Command { file.call(function, arguments, values: values, shell: ["bash"]) }

    /// Makes the repository where there is none.
    package static func prepare(_ target: BackupTarget) -> Command {
        if case .directory(let path) = target { call("prepare", [path]) } else { call("prepare", [""]) }
    }

    /// In the repository: whose the password on paper is.
    package static let sheetUser = "sheet"

    /// A password, given by standard input, opens the repository from now on.
    package static let addKey = call("add_key", [sheetUser])

    /// Old backups are kept for a month whatever else says.
    ///
    /// - Parameter restic: the program, where it is not a host's.
    package static func tidy(_ settings: BackupSettings, restic: String = restic) -> Command {
        let keep = settings.keep
        return call(
            "tidy",
            [
                "--group-by", "host,tags", "--keep-daily", "\(keep.daily)", "--keep-weekly", "\(keep.weekly)",
                "--keep-monthly", "\(keep.monthly)",
            ],
            values: ["RESTIC": restic, "ADD_ONLY": settings.appendOnly ? "yes" : ""]
        )
    }

    package static func check(part: Int) -> Command { call("check", ["\(part + 1)/30"]) }

    /// The operator's directory, and each service's image with its digest.
    package static func saveEstate(_ estate: String) -> Command {
        let entry = "{{json .Spec.Name}}: {{json .Spec.TaskTemplate.ContainerSpec.Image}}"
        let format =
            "{{if and .Spec.TaskTemplate.ContainerSpec (ne .Spec.Name `\(Docker.Anchor.name)`)}}\(entry){{end}}"
        return call("save_estate", [estate, "\(BackupItem(.estate))", BackupsSystem.estate, format])
    }

    package static func saveCertificates(estate: String) -> Command {
        Command(
            restic,
            ["backup", "--json", "--host", estate, "--tag", "\(BackupItem(.certificates))", EdgeSystem.certificates]
        )
    }

    package static func restoreCertificates(_ restore: BackupRestore) -> Command {
        call("restore_certificates", [restore.snapshot.id, EdgeSystem.home, EdgeSystem.user])
    }

    /// Those with tables, but for MariaDB's own. An empty one has nothing to lose, and must not pass for the newest of one that
    /// was lost.
    package static let databases = call(
        "list_databases",
        [
            """
            SELECT DISTINCT table_schema FROM information_schema.tables
            JOIN information_schema.schemata ON schema_name = table_schema
            WHERE schema_comment <> \(Quote.sqlString(DatabaseNames.unfinished)) AND table_schema NOT IN (\(ownDatabases))
            """
        ]
    )

    static let ownDatabases = DatabaseNames.ownDatabases.sorted().map(Quote.sqlString).joined(separator: ", ")

    /// When the oldest log of changes was begun, in seconds.
    package static let changes = call("first_change")

    private static let dump = [
        "mariadb-dump", "--no-defaults", "--user=root", "--socket=\(DatabaseNames.socket)", "--skip-dump-date",
    ]

    package static func saveDatabase(_ name: String, estate: String) -> Command {
        // With its place among the changes, from which it can be carried forward.
        let arguments = DatabaseDump.arguments(name, options: ["--skip-dump-date", "--master-data=2", "--gtid"])
        return saveDump(BackupItem(.database, name), estate, [DatabaseDump.function] + arguments, by: "save_database")
    }

    package static func saveUsers(estate: String) -> Command {
        saveDump(BackupItem(.users), estate, dump + ["--system=users"])
    }

    static func saveDump(
        _ item: BackupItem,
        _ estate: String,
        _ dump: [String],
        by function: String = "save_dump"
    ) -> Command {
        // restic takes what has the same path for the same thing.
        call(function, [estate, "\(item)", "\(item.name.isEmpty ? item.kind.rawValue : item.name).sql"] + dump)
    }
}
