import EngineTypes
import Escaping
import Estate

/// The paths, programs and names that a cron job, timer or service uses. They decide which applications it concerns.
struct CronUsage {
    private static let backupPrograms: Set<String> = [
        "mysqldump", "mariadb-dump", "mariabackup", "automysqlbackup", "borg", "restic", "duplicity", "rsnapshot",
        "pg_dump", "pg_dumpall", "pg_basebackup", "mongodump",
    ]
    private static let dataStores: Set<String> = ["postgres", "redis", "valkey", "mongo", "memcache"]
    private static let copyPrograms: Set<String> = ["tar", "zip", "rsync", "rclone", "scp"]
    /// The shell's built-in commands and the programs of Debian's base image that cron jobs commonly run.
    private static let basePrograms: Set<String> = [
        "cd", "test", "[", "echo", "printf", "true", "false", "export", "umask", "sh", "bash", "perl", "date", "sleep",
        "cat", "cp", "mv", "rm", "rmdir", "ln", "mkdir", "touch", "chmod", "chown", "find", "xargs", "grep", "sed",
        "awk", "head", "tail", "sort", "cut", "wc", "tee", "gzip", "tar",
    ]
    /// The paths that every site's container has.
    private static let containerPaths = [
        "/bin", "/sbin", "/lib", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/share", "/proc", "/tmp", "/var/tmp",
        "/run/lock", "/var/lock", "/run/mysqld", "/var/run/mysqld", "/dev/null", "/dev/zero", "/dev/urandom", "/dev/fd",
        "/dev/stdin", "/dev/stdout", "/dev/stderr", "/dev/shm",
    ]

    private let old: OldServer
    let line: CronLine
    let shell: ShellLine
    /// The paths in the command itself.
    let paths: [String]
    /// The administrator's scripts that the command runs, directly or through each other.
    let scripts: [OldScript]
    /// The database logins whose passwords are in the command, its variables or its scripts.
    let logins: [OldDatabases.Login]
    private let command: String
    /// The command, followed by its scripts.
    private let code: String

    init(_ line: CronLine, on old: OldServer, databases: OldDatabases) {
        self.old = old
        self.line = line
        command = line.expanded
        shell = ShellLine(command).withInlineScripts
        paths = shell.paths(home: line.home).unique
        let directory = paths.first { old.found["cron-script"]?[$0] == nil } ?? line.home
        let local = shell.words.filter { !$0.containsByte(of: "/") }.map { "\(directory)/\($0)" }
        scripts = OldScript.all(from: paths + local, on: old)
        let values = line.variables.filter { !line.isSecret($0.key) && line.origin != .crontab }.values
        code = ([command] + scripts.map(\.code) + values).joined(separator: "\n")
        // A client takes its password without a space, as in `-pWORD`.
        let texts = [code, code.replacingBytes(" -p", with: " "), code.replacingBytes(" -u", with: " ")]
        logins = line.isPackaged ? [] : databases.logins(in: texts + line.variables.values)
    }

    /// Whether the command itself names one of the application's folders, or something inside one.
    func usesFiles(of application: Application) -> Bool {
        application.directories.contains { folder in
            paths.contains { Paths.isWithin($0, folder) } || ShellLine.mentions(folder, in: command)
        }
    }

    /// Whether the command or one of its scripts names the application's folders, or logs in to its database.
    func usesData(of application: Application) -> Bool {
        let databases = application.logins.map(\.database)
        return usesFiles(of: application) || application.directories.contains(where: mentions)
            || logins.contains { databases.contains($0.database) }
    }

    /// Whether the job may use the application's files or database, even through a parent directory.
    func reachesData(of application: Application) -> Bool {
        guard !line.isPackaged else { return usesFiles(of: application) }
        let operands = code.splitBytes(atAnyOf: " \t\n'\";=")
        let parents = zip(operands, operands.dropFirst()).filter { $0.0 != "cd" && Paths.isAbsolute($0.1) }
            .map { $0.1.bytes(before: "*") }.filter { !Paths.components(of: $0).isEmpty }
        let usesParent = application.directories.contains { folder in parents.contains { Paths.isWithin(folder, $0) } }
        let usesService = application.localServices.contains { (service: LocalService) -> Bool in
            isClient(of: service) || code.containsBytes("/var/lib/\(service.family)")
        }
        return usesParent || usesService || runsClient(of: application) || usesData(of: application)
    }

    /// Returns the database account or local service that the job needs, and that the application's move takes away.
    func lostSource(in application: Application) -> String? {
        if let service = application.localServices.first(where: { isClient(of: $0) }) { return service.program }
        let own = logins.first { login in application.logins.contains { $0.account == login.account } }
        return own.map { "the database account \($0.account)" }
    }

    /// Whether the job names the service's port, runs as its user, or calls a program from its packages.
    private func isClient(of service: LocalService) -> Bool {
        guard !line.isPackaged, !mentions("docker"), !mentions("docker-compose") else { return false }
        if mentions("localhost:\(service.port)") || mentions("127.0.0.1:\(service.port)") { return true }
        // A general program such as `python3` or `java` says nothing about the service that it runs.
        guard Self.dataStores.contains(service.family) else { return false }
        let packages: [String] = programs.compactMap(\.packageName)
        return line.user == service.family || mentions(service.family)
            || packages.contains { $0.containsBytes(service.family) }
    }

    private func runsClient(of application: Application) -> Bool {
        let hasClient = code.containsBytes("mysql") || code.containsBytes("mariadb")
        let usesAll = mentions("--all-databases") || mentions("-A")
        return hasClient && application.logins.contains { usesAll || mentions($0.database) }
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
        let programs = shell.programs + scripts.flatMap(\.programs).map(\.name)
        let writesElsewhere = !missingPaths(in: application).isEmpty || !usesFiles(of: application)
        if shell.programs.contains("certbot") || !Self.backupPrograms.isDisjoint(with: shell.programs) { return true }
        return writesElsewhere && !Self.copyPrograms.union(Self.backupPrograms).isDisjoint(with: programs)
    }

    /// The old server's programs that the command and its scripts call.
    var programs: [OldProgram] {
        let words = shell.words.map { Self.withoutBinDirectory($0) }
        return (words.compactMap { OldProgram($0, on: old) } + scripts.flatMap(\.programs)).unique
    }

    /// Returns the programs, paths and rights that the command needs, and that the container of a site lacks.
    func missing(in application: Application) -> [String] {
        let carried = Set(scripts.map { Paths.name(of: $0.path) })
        let invoked = shell.commands.compactMap(\.invocation.first).map(Self.withoutBinDirectory).filter { name in
            let isProvided =
                OldProgram(name, on: old).map { $0.source != .unavailable } ?? Self.basePrograms.contains(name)
            return !isProvided && !name.containsByte(of: "/$") && !name.hasBytePrefix("php")
        }
        let called = scripts.flatMap(\.programs).filter { $0.source == .unavailable }.map(\.title)
        let needsLogin =
            runsClient(of: application) && logins.isEmpty && shell.programs.allSatisfy { !$0.hasBytePrefix("php") }
        let own = Set(application.logins.map(\.database))
        let databases = logins.map(\.database).filter { !own.contains($0) }.map { "the database \($0)" }
        let programs = (invoked + called).filter { !carried.contains($0) }
        return (programs + missingPaths(in: application) + databases + (needsLogin ? ["a database password"] : []))
            .unique
    }

    private func missingPaths(in application: Application) -> [String] {
        let present = application.directories + scripts.map(\.path) + Self.containerPaths
        // A path in a script may be anything, so it counts only if it exists and is more than a top-level directory.
        let named = scripts.flatMap(\.namedPaths).filter { old.exists($0) && Paths.components(of: $0).count > 1 }
        return (paths + named).filter { path in
            let isMountPoint = (application.directories + scripts.map(\.path)).contains {
                Paths.directory(of: $0) == path
            }
            let isFile = application.sites.contents.contains { $0.contains(path) }
            return !isFile && !(isMountPoint && paths.contains(path)) && !present.contains { Paths.isWithin(path, $0) }
        }
    }

    private static func withoutBinDirectory(_ program: String) -> String {
        ["/usr/bin", "/usr/sbin", "/bin", "/sbin"].contains(Paths.directory(of: program))
            ? Paths.name(of: program) : program
    }

    private func mentions(_ name: String) -> Bool { ShellLine.mentions(name, in: code) }
}
