import Escaping
package import Estate
import FoundationEssentials
import Planning
import Systems

/// Loads a dump into a new PostgreSQL database, and then swaps that with the current one.
package struct PostgresLoading: Workflow {
    package enum Source: Sendable {
        /// An open file descriptor, with its size if known.
        case file(Int32, total: Int?)
        case server(PostgresURL, password: Secret)
    }

    private let access: PostgresAccess
    private let source: Source
    private let database: String

    package var context: OperationContext { access.context }

    package init(_ source: Source, into database: String, of access: PostgresAccess) throws {
        guard access.spec.database(named: database) != nil else {
            throw Failure.unknown("the estate has no database", [database], among: access.estate.databaseNames)
        }
        self.access = access
        self.source = source
        self.database = database
    }

    /// - Parameter isAgreed: whether the operator has agreed to the load by piping SQL into the command.
    package func run(isAgreed: Bool) async throws {
        let step = PostgresLoadStep(source, into: database, of: access, on: try await access.primary())
        let question = "The dump will replace the whole database \(database), whose data is kept under another name."
        let plan = SwapPlan(
            subject: database,
            command: "trivet db load",
            question: isAgreed ? nil : "\(question) Load it?",
            refusal: "nothing was loaded",
            steps: [step],
            awaitsLock: true
        )
        try await plan.run(in: context)
    }
}

/// The address of another PostgreSQL server, such as `postgres://forum@old.example/forum?sslmode=require`.
package struct PostgresURL: Sendable {
    let text: String
    /// The user and the host, for a prompt.
    package let login: String

    /// No error quotes the address, because any part of it may be a password.
    package init(_ text: String) throws {
        let form =
            "use --from postgres://USER@HOST:PORT/DATABASE, and give the password at the prompt or with --password-secret"
        guard let url = URL(string: text), ["postgres", "postgresql"].contains(url.scheme), let host = url.host(),
            let user = url.user(percentEncoded: false), url.path().utf8.count > 1
        else { throw Failure(.invalid, "--from is not a valid database URL", next: form) }
        guard url.password() == nil, url.query(percentEncoded: false)?.containsBytes("password") != true else {
            throw Failure(
                .invalid,
                "--from must not contain the password, because other users could read it there",
                next: form
            )
        }
        self.text = text
        login = "\(user) at \(host)"
    }
}
