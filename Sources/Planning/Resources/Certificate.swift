package import Estate

/// A certificate and key issued by the estate's certificate authority.
///
/// Every plan generates a new pair. It is installed only if the host's certificate is missing, has another issuer or
/// other names, or is due for renewal.
package struct Certificate: ResourceValue {
    package static let kind = "certificate"
    /// A certificate is renewed when it has fewer than this many days left, so one `trivet apply` a year is enough.
    package static let renewal = 365

    package struct Observed: Codable, Sendable, Equatable {
        /// The comment on the first line of the certificate file, or nil if the comment or the key is missing.
        package var note: String?
        package var daysLeft: Int

        package init(note: String?, daysLeft: Int) {
            self.note = note
            self.daysLeft = daysLeft
        }
    }

    package var path: String
    package var keyPath: String
    /// A one-line description of the certificate's issuer, names and addresses.
    package var note: String
    /// The expiry time of the new certificate, in seconds since 1970.
    package var until: Int
    package var chain: String
    package var key: SealedText
    package var group: String

    package init(
        path: String,
        keyPath: String,
        note: String,
        until: Int,
        chain: String,
        key: SealedText,
        group: String = "root"
    ) {
        self.path = path
        self.keyPath = keyPath
        self.note = note
        self.until = until
        self.chain = chain
        self.key = key
        self.group = group
    }

    package var name: String { path }
    package var isRetirable: Bool { true }
    /// The content of the certificate file. It starts with a comment line, which PEM parsers ignore.
    package var text: String { "# \(note) until=\(until)\n\(chain)" }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard let present = observed.note else { return Change(.create, "issue", details: [note]) }
        if present != note { return Change(.change, "issue again", details: ["\(present) → \(note)"]) }
        guard observed.daysLeft < Self.renewal else { return nil }
        return Change(.change, "renew", details: ["\(observed.daysLeft) days left"])
    }
}
