import Escaping
package import Planning

/// The errors of MariaDB that Trivet reacts to. The client has one exit status for all, and prints their numbers.
package enum MariaDBError: Int, Sendable, CaseIterable {
    /// The member had no quorum when the statement arrived.
    case notReady = 1047
    case lockWaitTimeout = 1205
    /// A Galera member also reports this if it loses its quorum during the statement.
    case deadlock = 1213

    package init?(_ failure: Failure) {
        let words = failure.words ?? ""
        guard let found = Self.allCases.first(where: { words.containsBytes("ERROR \($0.rawValue) ") }) else {
            return nil
        }
        self = found
    }

    var isLossOfQuorum: Bool { self == .notReady || self == .deadlock }
}
