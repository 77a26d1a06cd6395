import ArgumentParser
import Estate
import FoundationEssentials
import Glibc
import Hosts
import Operations
import Planning
import Systems
import Trust
import Workspace

struct DbLoadCommand: AsyncParsableCommand {
    private typealias Input = (descriptor: Int32, size: Int?)

    static let configuration = CommandConfiguration(
        commandName: "load",
        abstract: "Load a database from an SQL dump or from another server.",
        discussion: """
            The command connects through the router as the database's own user. With --root it bypasses the router, and
            the dump may name any account as a DEFINER. DROP TABLE statements in the dump replace existing tables. Files
            that end in .gz or .zst are decompressed on the host.

            The database changes only after all SQL has arrived, and has run without an error beside it. A dump of
            whole tables is loaded once, and its tables are then renamed into place. Other SQL is tried on a temporary
            copy first. With --direct, each statement runs as it arrives, and a failure leaves the load half done. Only
            --root together with --direct runs the SQL as MariaDB's root, which can change other databases and accounts.

            Input that does not begin like a dump is refused. A line may have 256 MiB, or 1 GiB for PostgreSQL.

            With --from, the password comes from --password-secret, from TRIVET_FROM_PASSWORD or from a prompt. Append
            ?tls=verified to the address to require a certificate that the host trusts. MariaDB 11.4 and later can also
            verify the certificate through the password. Append ?tls=off to connect without TLS.

            A dump for PostgreSQL is loaded into a new database, which then replaces the whole current one. It may be
            SQL or an archive of pg_dump. --from takes postgres://USER@HOST:PORT/DATABASE, with libpq's options.

            EXAMPLES
              trivet db load forum forum.sql
              trivet db load forum forum.sql.gz
              trivet db load forum --from mysql://forum@old.example:3306/forum
              xz -dc forum.sql.xz | trivet db load forum
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database.", completion: .estate(.databases)) var database: String
    @Argument(help: "The dump file. Defaults to standard input.", completion: .file()) var file: String?
    @Option(
        help: ArgumentHelp("Copy from another server, given as mysql://USER@HOST:PORT/DATABASE.", valueName: "address")
    ) var from: String?
    @Option(help: ArgumentHelp("Read the other server's password from this secret.", valueName: "name"))
    var passwordSecret: String?
    @Flag(help: "Allow any DEFINER. With --direct, run as root.") var root = false
    @Flag(help: "Run the SQL as it arrives, without a trial on a copy.") var direct = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func validate() throws {
        if file != nil, from != nil { throw ValidationError("give either a file or --from") }
        if passwordSecret != nil, from == nil { throw ValidationError("--password-secret requires --from") }
    }

    func run() async throws {
        let context = try estate.context(assumeYes: yes)
        // Piping SQL into the command counts as confirmation.
        let isPiped = file == nil && from == nil && !Terminal.isInteractive
        let input: Input = try file.map(Self.opened) ?? (STDIN_FILENO, nil)
        if from == nil, form == .plain { try DumpStart.check(input.descriptor, named: inputName, for: database) }
        if let access = try await PostgresAccess.meant(context, database: database) {
            return try await access.load(postgresSource(input, context), into: database, isAgreed: isPiped)
        }
        let client = try DatabaseClient(context)
        try client.database(database)
        let source = try await source(input, client)
        try await client.load(source, into: database, asRoot: root, isDirect: direct, isAgreed: isPiped)
    }

    private var inputName: String { file ?? "standard input" }
    private var form: DatabaseLoad.Form { DatabaseLoad.Form(file: file ?? "") }

    private func source(_ input: Input, _ client: DatabaseClient) async throws -> DatabaseLoading.Source {
        if let from {
            let server = try DatabaseSource(from)
            return .server(server, password: try await password(of: "\(server.user) at \(server.host)", client.context))
        }
        return .file(input.descriptor, total: input.size, form: form, name: inputName)
    }

    private func postgresSource(_ input: Input, _ context: OperationContext) async throws -> PostgresLoadSource {
        guard !root, !direct else {
            let next = "to run SQL in the current database, pipe it to `trivet db shell \(database)`"
            throw Failure(.invalid, "--root and --direct apply only to MariaDB", next: next)
        }
        if let from {
            let url = try PostgresURL(from)
            return .server(url, password: try await password(of: url.login, context))
        }
        return .file(input.descriptor, total: input.size)
    }

    private static func opened(_ file: String) throws -> Input {
        let descriptor = unsafe open(file, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw HostFile.systemFailure("opening \(file)") }
        return (descriptor, Inode(descriptor: descriptor).flatMap { $0.kind == .file ? $0.size : nil })
    }

    private func password(of login: String, _ context: OperationContext) async throws -> Secret {
        if let name = passwordSecret {
            guard let secret = try await context.workspace.store.load()[name] else {
                throw Failure(.invalid, "there is no secret \(name)", next: "trivet secret set \(name)")
            }
            return secret
        }
        if let given = ProcessInfo.processInfo.environment["TRIVET_FROM_PASSWORD"] { return Secret(given) }
        guard Terminal.isInteractive, let typed = unsafe getpass("Password of \(login): ")
        else {
            throw Failure(
                .invalid,
                "the password of \(login) is not known",
                next: "set TRIVET_FROM_PASSWORD, or name a secret: --password-secret NAME"
            )
        }
        return Secret(unsafe String(cString: typed))
    }
}
