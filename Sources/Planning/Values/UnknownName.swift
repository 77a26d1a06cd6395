import Estate

extension Failure {
    /// The error for unknown names on the command line. It suggests similar names, or lists the known ones.
    ///
    /// - Parameters:
    ///   - what: the start of the message, such as `the estate has no host`.
    ///   - listing: a command that lists the valid names, suggested if `known` is empty.
    package static func unknown(_ what: String, _ names: [String], among known: [String], listing: String? = nil)
        -> Failure
    {
        let meant = names.compactMap { name in
            // Service names have the form `stack_service`, so match either half.
            known.first { $0.hasPrefix("\(name)_") || $0.hasSuffix("_\(name)") }
                ?? Spelling.nearest(to: name, among: known)
        }.map { "`\($0)`" }
        let all = known.isEmpty ? listing : "one of: \(known.joined(separator: ", "))"
        return Failure(
            .invalid,
            "\(what) \(names.joined(separator: ", "))",
            next: meant.count == names.count ? "did you mean \(meant.joined(separator: " and "))?" : all
        )
    }
}
