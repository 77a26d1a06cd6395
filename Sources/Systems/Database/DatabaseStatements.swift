import Escaping
package import Estate
import Planning

/// Generates idempotent SQL that creates and drops databases and accounts.
package enum DatabaseStatements {
    /// Returns the SQL for an action. Pass it on standard input, because its password hashes are as sensitive as
    /// passwords.
    package static func make(_ action: DatabaseContents.Action) -> Secret {
        switch action {
        case .make(let database):
            Secret("CREATE DATABASE IF NOT EXISTS \(Quote.sqlName(database)) CHARACTER SET utf8mb4;\n")
        case .grant(let account, _, let resetsRights):
            Secret(grant(account, resetsRights: resetsRights).map { "\($0);\n" }.joined())
        }
    }

    private static func grant(_ account: DatabaseGoal.Account, resetsRights: Bool) -> [String] {
        let user = "\(Quote.sqlString(account.name))@\(Quote.sqlString(account.place))"
        let (login, require) =
            switch account.login {
            case .password(let password):
                (
                    "VIA mysql_native_password USING \(Quote.sqlString(Digest.nativePassword(password.reveal())))",
                    account.takesAnyCertificate ? "X509" : "SUBJECT \(Quote.sqlString(DatabaseNames.loginSubject))"
                )
            case .socket: ("VIA unix_socket", "NONE")
            }
        let privileges = account.privileges.isEmpty ? "USAGE" : account.privileges.joined(separator: ", ")
        return [
            "CREATE USER IF NOT EXISTS \(user) IDENTIFIED \(login) REQUIRE \(require)",
            "ALTER USER \(user) IDENTIFIED \(login) REQUIRE \(require) ACCOUNT UNLOCK",
        ] + (resetsRights ? ["REVOKE ALL PRIVILEGES, GRANT OPTION FROM \(user)"] : [])
            + ["GRANT \(privileges) ON *.* TO \(user)"]
            + account.grants.map { "GRANT \($0.rights) ON \(Quote.sqlName($0.pattern)).* TO \(user)" }
    }

    package static func drop(database: String) -> String { "DROP DATABASE IF EXISTS \(Quote.sqlName(database));\n" }

    package static func drop(user: String, place: String) -> String {
        "DROP USER IF EXISTS \(Quote.sqlString(user))@\(Quote.sqlString(place));\n"
    }
}
