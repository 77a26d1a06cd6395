/// The protocol features that client and server negotiate. MariaDB's extensions use the upper 32 bits.
struct Capabilities: OptionSet, Sendable, Hashable {
    let rawValue: UInt64

    static let longPassword = Self(rawValue: 1 << 0)
    static let foundRows = Self(rawValue: 1 << 1)
    static let longFlag = Self(rawValue: 1 << 2)
    static let connectWithDatabase = Self(rawValue: 1 << 3)
    static let noSchema = Self(rawValue: 1 << 4)
    static let compress = Self(rawValue: 1 << 5)
    static let odbc = Self(rawValue: 1 << 6)
    static let localFiles = Self(rawValue: 1 << 7)
    static let ignoreSpace = Self(rawValue: 1 << 8)
    static let protocol41 = Self(rawValue: 1 << 9)
    static let interactive = Self(rawValue: 1 << 10)
    static let tls = Self(rawValue: 1 << 11)
    static let ignoreSigpipe = Self(rawValue: 1 << 12)
    static let transactions = Self(rawValue: 1 << 13)
    static let secureConnection = Self(rawValue: 1 << 15)
    static let multiStatements = Self(rawValue: 1 << 16)
    static let multiResults = Self(rawValue: 1 << 17)
    static let preparedMultiResults = Self(rawValue: 1 << 18)
    static let pluginAuthentication = Self(rawValue: 1 << 19)
    static let connectAttributes = Self(rawValue: 1 << 20)
    static let lengthEncodedAuthentication = Self(rawValue: 1 << 21)
    static let expiredPasswords = Self(rawValue: 1 << 22)
    static let sessionTracking = Self(rawValue: 1 << 23)
    static let deprecateEOF = Self(rawValue: 1 << 24)
    static let progress = Self(rawValue: 1 << 32)
    static let bulkOperations = Self(rawValue: 1 << 34)
    static let extendedMetadata = Self(rawValue: 1 << 35)

    /// The lower 32 bits, which MySQL and MariaDB share. In a packet, bit 0 means that the sender is not MariaDB.
    var common: UInt32 { UInt32(truncatingIfNeeded: rawValue) }
    var mariaDB: UInt32 { UInt32(truncatingIfNeeded: rawValue >> 32) }

    init(rawValue: UInt64) { self.rawValue = rawValue }
    init(common: UInt32, mariaDB: UInt32 = 0) { rawValue = UInt64(common) | UInt64(mariaDB) << 32 }

    /// The capabilities offered to clients. Compression applies only between the client and the router.
    static let offered = routed.union(.compress)

    /// The capabilities that the router passes on to database members. Metadata caching is excluded, because the
    /// client's cached metadata may have come from a different member.
    static let routed: Self = [
        .longPassword, .foundRows, .longFlag, .connectWithDatabase, .noSchema, .odbc, .localFiles, .ignoreSpace,
        .protocol41, .interactive, .ignoreSigpipe, .transactions, .secureConnection, .multiStatements, .multiResults,
        .preparedMultiResults, .pluginAuthentication, .connectAttributes, .lengthEncodedAuthentication,
        .expiredPasswords, .sessionTracking, .deprecateEOF, .progress, .bulkOperations, .extendedMetadata,
    ]

    /// The capabilities that affect the server's responses. They must match for a session to reuse a connection.
    static let affectingResponses: Self = [
        .foundRows, .noSchema, .odbc, .localFiles, .ignoreSpace, .interactive, .multiStatements, .multiResults,
        .preparedMultiResults, .expiredPasswords, .deprecateEOF, .progress, .bulkOperations, .extendedMetadata,
        .transactions, .longFlag,
    ]
}

/// The server status flags in OK and EOF packets.
struct StatusFlags: OptionSet, Sendable, Hashable {
    let rawValue: UInt16

    static let inTransaction = Self(rawValue: 1 << 0)
    static let autocommit = Self(rawValue: 1 << 1)
    static let moreResults = Self(rawValue: 1 << 3)
    static let cursorExists = Self(rawValue: 1 << 6)
    static let noBackslashEscapes = Self(rawValue: 1 << 9)
    static let readOnlyTransaction = Self(rawValue: 1 << 13)
    static let sessionStateChanged = Self(rawValue: 1 << 14)
    static let ansiQuotes = Self(rawValue: 1 << 15)

    /// These flags as they would be with autocommit on and no open transaction.
    var alone: StatusFlags { subtracting([.inTransaction, .readOnlyTransaction]).union(.autocommit) }
}
