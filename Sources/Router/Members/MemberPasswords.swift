import RouterProtocol

/// Remembers which of a user's passwords to try on each database member. During a password change, the members get the
/// new password later than the routers do.
struct MemberPasswords {
    private struct Account: Hashable {
        var user: String
        var member: Int
    }

    private var next: [Account: String] = [:]

    func password(for user: RouterSettings.User, on member: Int) -> String {
        user.previousPasswords?.first { $0 == next[Account(user: user.name, member: member)] } ?? user.password
    }

    mutating func noteRefusal(of password: String, for user: RouterSettings.User, on member: Int) {
        next[Account(user: user.name, member: member)] = user.passwords.drop { $0 != password }.dropFirst().first
    }

    /// Logs in with the first password that the member accepts.
    static func tryEach(_ passwords: [String], _ logIn: (String) async throws -> QueryConnection) async throws
        -> QueryConnection
    {
        for password in passwords.dropLast() {
            do { return try await logIn(password) } catch let error as ErrorPacket where error.isAccessDenied {}
        }
        return try await logIn(passwords.last ?? "")
    }
}

extension ErrorPacket {
    var isAccessDenied: Bool { code == 1045 }
}
