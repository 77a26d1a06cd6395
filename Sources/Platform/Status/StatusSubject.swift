/// The database engine to which a status is limited. Commands that only look for a member get it several times as fast.
package enum StatusSubject: String, Sendable {
    case mariadb, postgres

    /// The query parameter of a status request.
    package static let parameter = "only"
}
