/// A character set that a database user's connections can start with. In each of them, a byte that looks like a quote
/// is a quote, so a client that assumes UTF-8 still escapes its strings safely.
package enum DatabaseCharacterSet: String, Sendable, CaseIterable {
    case utf8mb4, utf8mb3, latin1, latin2, latin5, cp1250, cp1251, koi8r, ascii

    /// The ID of the character set's traditional default collation, by which a login selects it.
    package var collationID: UInt8 {
        switch self {
        case .utf8mb4: 45
        case .utf8mb3: 33
        case .latin1: 8
        case .latin2: 9
        case .latin5: 30
        case .cp1250: 26
        case .cp1251: 51
        case .koi8r: 7
        case .ascii: 11
        }
    }
}
