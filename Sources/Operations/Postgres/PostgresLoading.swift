import Escaping
package import Estate
import FoundationEssentials
import Planning
import Systems

package enum PostgresLoadSource: Sendable {
    /// An open file descriptor, with its size if known.
    case file(Int32, total: Int?)
    case server(PostgresURL, password: Secret)
}

extension PostgresAccess {
    /// Loads a dump into a new database, and then swaps that with the current one.
    ///
    /// - Parameter isAgreed: whether the operator has agreed to the load by piping SQL into the command.
    package func load(_ source: PostgresLoadSource, into database: String, isAgreed: Bool) async throws {
        try await plan(loading: source, into: database, isAgreed: isAgreed).run(in: context)
    }

    func plan(loading source: PostgresLoadSource, into database: String, isAgreed: Bool) async throws -> SwapPlan {
        guard spec.database(named: database) != nil else {
            throw Failure.unknown("the estate has no database", [database], among: estate.databaseNames)
        }
        let step = PostgresLoadStep(source, into: database, of: self, on: try await primary())
        let question = "The dump will replace the whole database \(database), whose data is kept under another name."
        return SwapPlan(
            subject: database,
            command: "trivet db load",
            question: isAgreed ? nil : "\(question) Load it?",
            refusal: "nothing was loaded",
            steps: [step],
            awaitsLock: true
        )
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
