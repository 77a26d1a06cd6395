import DataStores
import Engines
import Escaping
import Estate
import Hosts
import Planning
import Systems

/// A temporary MariaDB with a copy of the application's databases and accounts. It listens only in the rehearsal's
/// network, at the address that containers use for the real database.
struct RehearsalDatabase {
    let context: MoveContext
    let directory: String
    /// The socket of the estate's MariaDB, which is only read.
    var source = DatabaseNames.socket

    private var socket: String { "\(directory)/socket" }
    private var databases: [String] { context.request.plan.databases }
    private var accounts: [RehearsalPlan.Account] {
        context.request.rehearsal.accounts.filter { !Set(databases).isDisjoint(with: $0.writes + $0.reads) }
    }

    func start(behind gateway: RehearsalContainers.Gateway) async throws {
        let what = "starting the rehearsal's temporary MariaDB failed"
        let temporary = try await install()
        let address = context.request.rehearsal.serviceAddress
        try await context.check(
            gateway.inside(Command("ip", ["address", "add", "\(address)/32", "dev", "eth0"])),
            what
        )
        let server = gateway.inside(temporary.command(options: try await serverOptions(address: address)))
        let unit = RehearsalSpace.databaseUnit
        var options = ["--quiet", "--collect", "--unit=\(unit)", "--property=KillSignal=SIGKILL"]
        if let zone = accounts.first?.timezone, !TimeZoneReader.isOffset(zone) { options.append("--setenv=TZ=\(zone)") }
        try await context.check(Command("systemd-run", options + [server.executable] + server.arguments), what)
        let failure = Failure(.failed, what, next: "journalctl -u \(unit)")
        try await context.time.poll(within: .seconds(600), every: .milliseconds(250)) { () -> PollResult<Void> in
            if try await context.run(Self.client(at: socket, input: "DO 0")).succeeded { return .done(()) }
            guard try await context.run(Command("systemctl", ["is-active", "-q", unit])).succeeded else {
                throw failure
            }
            return .waiting(nil)
        } late: { _ in
            throw failure
        }
        try await fill()
    }

    /// Copies the databases and their accounts. The contents come from the old server, so each dump is loaded with the
    /// rights of its owner. The accounts get their passwords after that, and before any container starts.
    func fill() async throws {
        for account in accounts {
            let user = "\(Quote.sqlString(account.name))@'%'"
            let reading: [String] = account.reads.map { "SELECT, SHOW VIEW ON \(Quote.sqlName(Escape.sqlPattern($0)))" }
            let writing: [String] = account.writes.map { "ALL ON \(Quote.sqlName(Escape.sqlPattern($0)))" }
            let grants = (reading + writing).map { "GRANT \($0).* TO \(user);" }.joined()
            try await query("CREATE USER \(user); \(grants)", at: socket)
        }
        for name in databases { try await load(name) }
        for account in accounts {
            let name = Quote.sqlString(account.name)
            let lookup = "SELECT MAX(authentication_string) FROM mysql.user WHERE user = \(name)"
            let hash = try await query(lookup, at: source).first ?? ""
            try await query("ALTER USER \(name)@'%' IDENTIFIED BY PASSWORD \(Quote.sqlString(hash))", at: socket)
        }
    }

    /// Returns the counters of the statements that change data.
    func fingerprint() async throws -> String {
        guard !databases.isEmpty else { return "" }
        let writes = "^Com_(insert|update|delete|replace|load|truncate|alter_table|drop_table|rename_table)"
        return try await query("SHOW GLOBAL STATUS WHERE Variable_name RLIKE \(Quote.sqlString(writes))", at: socket)
            .joined(
                separator: " "
            )
    }

    /// Creates the data directory. It checks the free space first, because a full disk would stop the real database.
    private func install() async throws -> TemporaryMariaDB {
        let names = databases.map(Quote.sqlString).joined(separator: ", ")
        let size =
            "SELECT SUM(data_length + index_length) FROM information_schema.tables WHERE table_schema IN (\(names))"
        let bytes = Int(try await query(size, at: source).first ?? "") ?? 0
        let megabytes = (bytes >> 20) * 3 / 2 + 300
        let what = "creating the rehearsal's temporary MariaDB failed"
        guard try FileSystem.facts(HostFile.parent(of: directory)).available >> 20 > megabytes else {
            throw Failure(.failed, what, words: "\(directory) needs \(megabytes) MB free", next: MoveContext.again)
        }
        let temporary = try TemporaryMariaDB(in: directory, ownedLike: source)
        try await temporary.install()
        return temporary
    }

    /// The server imitates the estate's settings, and the defaults that the router gives the database's owner.
    private func serverOptions(address: String) async throws -> [String] {
        var copied = ["character_set_collations", "innodb_snapshot_isolation", "innodb_strict_mode"]
        var options = ["--skip-networking=0", "--bind-address=\(address)", "--port=3306"]
        if let zone = accounts.first?.timezone, TimeZoneReader.isOffset(zone) {
            options.append("--default-time-zone=\(zone)")
        }
        if let mode = accounts.first?.sqlMode {
            options.append("--sql-mode=\(mode)")
        } else {
            copied.append("sql_mode")
        }
        if let characterSet = accounts.first?.characterSet {
            options.append("--character-set-server=\(characterSet)")
        } else {
            copied += ["character_set_server", "collation_server"]
        }
        return try await options + MariaDBServer(socket: source).options(copying: copied)
    }

    private func load(_ name: String) async throws {
        let options = ["--single-transaction", "--skip-add-locks", "--routines", "--hex-blob", "--databases", name]
        let dump = Command("mariadb-dump", Self.login("root", at: source) + options)
        let client = Self.client(at: socket, user: context.request.owners[name] ?? name)
        let what = "copying the database \(name) for the rehearsal failed"
        try await context.load(dump, editing: [.definer("CURRENT_USER")], by: client, what)
    }

    @discardableResult
    private func query(_ statements: String, at socket: String) async throws -> [String] {
        try await context.check(Self.client(at: socket, input: statements), "a query on \(socket) failed").lines
    }

    /// With `--binary-mode` the client runs no commands of its own, and with `--local-infile=0` it sends no files.
    /// It must not print a failed statement, which can contain a password hash.
    private static func client(at socket: String, user: String = "root", input: String? = nil) -> Command {
        let options = [
            "--batch", "--skip-column-names", "--binary-mode", "--local-infile=0", "--loose-skip-print-query-on-error",
        ]
        return Command("mariadb", login(user, at: socket) + options, input: input, timeout: 600)
    }

    private static func login(_ user: String, at socket: String) -> [String] {
        ["--no-defaults", "--user=\(user)", "--socket=\(socket)", "--skip-ssl", "--max-allowed-packet=256M"]
    }
}
