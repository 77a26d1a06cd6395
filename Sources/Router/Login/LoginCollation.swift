import RouterProtocol

/// Gives a user's own character set to the clients that choose none.
///
/// Such a client repeats the collation of the server's greeting, which is sent before the user is known. The router
/// therefore greets with a rare collation of utf8mb4, to tell these clients from those that ask for utf8mb4.
enum LoginCollation {
    /// The ID of `utf8mb4_general_ci`.
    private static let standard: UInt8 = 45
    /// The ID of `utf8mb4_esperanto_ci`.
    private static let marker: UInt8 = 241

    static func offered(to users: [RouterSettings.User]) -> UInt8 {
        users.contains { $0.collation != nil } ? marker : standard
    }

    static func resolve(_ requested: UInt8, offered: UInt8, for user: RouterSettings.User) -> UInt8 {
        requested == marker && offered == marker ? user.collation ?? standard : requested
    }
}
