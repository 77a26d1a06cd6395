/// Looks up SQL keywords by hash, so that classifying a statement allocates no strings.
enum Words {
    /// The meaning of an SQL word for routing.
    enum Role: UInt8, Sendable {
        /// An unlisted word. If `(` follows, it calls an unknown function.
        case unknown
        /// A syntax keyword such as `WHERE`. A following `(` is not a function call.
        case grammar
        /// A function that only reads.
        case pure
        /// A name that is a built-in function only if `(` follows without a space.
        case adjacent
        /// `PASSWORD`, which is both a function and part of `SET PASSWORD`.
        case password
        /// `AGAINST`, which is a keyword only after `MATCH (…)`.
        case against
        /// A function that reports on the previous statement, such as `FOUND_ROWS`.
        case previous
        case getLock
        // Keywords that start a statement.
        case select, with, show, describe, explain, checksum, help, values
        case insert, update, delete, replace
        case begin, start, commit, rollback
        case set, use, call, create, prepare, lock, handler, xa, kill, flush, binlog, load
        // Words inside a statement.
        case `for`, share, into, temporary, transaction, read, only, role, next, nextValue, analyse, using
        case warnings, count, listed, indexed, modifier, query, connection, tables, tracking
        case `in`, to, backup, statement
        /// A name that must be evaluated on the session's connection to the writer, such as `LASTVAL`.
        case ofWriter
        /// The system variables `warning_count` and `error_count`.
        case counted

        /// Whether `(` may follow this word without implying a call of a stored function.
        var takesParenthesis: Bool {
            switch self {
            case .grammar, .pure, .adjacent, .password, .against, .count, .indexed, .in, .select, .values, .using,
                .insert,
                .replace:
                true
            // Accept `(` after these words here, because ``Classifier/called(_:_:)`` classifies their calls separately.
            case .unknown, .previous, .getLock, .next: true
            default: false
            }
        }
    }

    static let seed: UInt64 = 0xCBF2_9CE4_8422_2325

    @inline(__always)
    static func mix(_ hash: UInt64, _ byte: UInt8) -> UInt64 {
        let upper = byte >= 0x61 && byte <= 0x7A ? byte & 0xDF : byte
        return (hash ^ UInt64(upper)) &* 0x0000_0100_0000_01B3
    }

    static func hash(_ word: some Sequence<UInt8>) -> UInt64 { word.reduce(seed, mix) }

    static func role(_ hash: UInt64) -> Role { table.role(hash) }

    private static let table = Table()

    /// A hash table from word hashes to roles. It uses open addressing and is at most a quarter full.
    struct Table: Sendable {
        private var keys: [UInt64]
        private var roles: [Role]
        static let size = 4096

        init() {
            keys = Array(repeating: 0, count: Self.size)
            roles = Array(repeating: .unknown, count: Self.size)
            for (role, words) in WordList.all {
                for word in words.split(separator: " ") { insert(Words.hash(word.utf8), role) }
            }
        }

        private mutating func insert(_ hash: UInt64, _ role: Role) {
            var slot = Int(truncatingIfNeeded: hash) & (Self.size - 1)
            while keys[slot] != 0, keys[slot] != hash { slot = (slot + 1) & (Self.size - 1) }
            // If a word is listed twice, its first role wins.
            guard keys[slot] == 0 else { return }
            keys[slot] = hash
            roles[slot] = role
        }

        func role(_ hash: UInt64) -> Role {
            var slot = Int(truncatingIfNeeded: hash) & (Self.size - 1)
            while keys[slot] != 0 {
                if keys[slot] == hash { return roles[slot] }
                slot = (slot + 1) & (Self.size - 1)
            }
            return .unknown
        }
    }
}
