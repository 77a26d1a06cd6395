import EngineTypes
import Escaping
import Estate

/// The paths, programs and names that a cron job uses. They decide which applications the job concerns.
struct CronUsage {
    private static let backupPrograms: Set<String> = [
        "mysqldump", "mariadb-dump", "mariabackup", "automysqlbackup", "borg", "restic", "duplicity", "rsnapshot",
    ]
    private static let copyPrograms: Set<String> = ["tar", "zip", "rsync", "rclone", "scp"]
    /// The shell's built-in commands and the programs of Debian's base image that cron jobs commonly run.
    private static let basePrograms: Set<String> = [
        "cd", "test", "[", "echo", "printf", "true", "false", "export", "umask", "sh", "bash", "perl", "date", "sleep",
        "cat", "cp", "mv", "rm", "rmdir", "ln", "mkdir", "touch", "chmod", "chown", "find", "xargs", "grep", "sed",
        "awk", "head", "tail", "sort", "cut", "wc", "tee", "gzip", "tar",
    ]

    let line: CronLine
    let shell: ShellLine
    private let paths: [String]
    private let command: String
    /// The command, followed by the administrator's scripts that it calls.
    private let code: String

    init(_ line: CronLine, on old: OldServer) {
        self.line = line
        command = line.expanded
        shell = ShellLine(command)
        paths = shell.paths(home: line.home).unique
        let scripts = paths.compactMap { old.found["cron-script"]?[$0] }
        code = ([command] + scripts).joined(separator: "\n")
    }

    /// Whether the command itself names one of the application's folders, or something inside one.
    func usesFiles(of application: Application) -> Bool {
        application.plan.folders.contains { folder in
            paths.contains { Paths.isWithin($0, folder.path) } || ShellLine.mentions(folder.path, in: command)
        }
    }

    /// Whether the job may use the application's files or database, even through a script or a parent directory.
    func reachesData(of application: Application) -> Bool {
        let folders = application.plan.folders.map(\.path)
        let operands = code.splitBytes(atAnyOf: " \t\n'\";=")
        let parents = zip(operands, operands.dropFirst()).filter { $0.0 != "cd" && Paths.isAbsolute($0.1) }
            .map { $0.1.bytes(before: "*") }.filter { path in path != "/" }
        for folder in folders where mentions(folder) || parents.contains(where: { Paths.isWithin(folder, $0) }) {
            return true
        }
        let hasClient = code.containsBytes("mysql") || code.containsBytes("mariadb")
        let usesAll = mentions("--all-databases") || mentions("-A")
        let usesDatabase = hasClient && application.logins.contains { usesAll || mentions($0.database) }
        return usesDatabase || usesFiles(of: application)
    }

    func requests(_ application: Application) -> Bool {
        application.spec.routes.contains { code.containsBytes("://\($0.hostName)") && mentions($0.hostName) }
    }

    /// Whether the job runs Docker on one of the service's containers, or Compose on its project.
    func controls(_ service: OldService) -> Bool {
        guard mentions("docker") || mentions("docker-compose") else { return false }
        let names = Array(service.containers.keys) + [service.swarm["Name"].text ?? ""]
        if names.contains(where: mentions) { return true }
        guard code.containsBytes("compose") else { return false }
        let directories = service.composeFiles.map { Paths.directory(of: $0) }
        return mentions("-p \(service.group)") || directories.contains { paths.contains($0) || mentions($0) }
    }

    /// Whether the job looks after the old server, as a backup or a certificate renewal does.
    func isMaintenance(of application: Application) -> Bool {
        let programs = shell.programs
        if programs.contains("certbot") || !Self.backupPrograms.isDisjoint(with: programs) { return true }
        return !Self.copyPrograms.isDisjoint(with: programs) && !missing(in: application).isEmpty
    }

    /// Returns the paths and programs that the job needs, and that the container of a site may lack.
    func missing(in application: Application) -> [String] {
        let present = application.plan.folders.map(\.path) + ["/dev", "/bin", "/usr/bin"]
        let files = paths.filter { path in !present.contains { Paths.isWithin(path, $0) } }
        let programs = shell.commands.compactMap(\.invocation.first).map { program in
            program.trimmingBytePrefix("/usr/bin/").trimmingBytePrefix("/bin/")
        }
        let unknown = programs.filter { program in
            !program.containsBytes("/") && !program.hasBytePrefix("php") && !Self.basePrograms.contains(program)
        }
        return (unknown + files).unique
    }

    private func mentions(_ name: String) -> Bool { ShellLine.mentions(name, in: code) }
}
