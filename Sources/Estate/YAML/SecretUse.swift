/// The name and position of one `!secret NAME` reference in the estate file.
package struct SecretUse: Sendable, Equatable {
    package var name: String
    package var file: String
    package var line: Int
    package var column: Int
    package var path: String

    /// Returns the error to report if this secret is not set.
    ///
    /// - Parameter known: the names of the existing secrets, used to suggest a correction.
    package func missing(among known: Set<String>) -> Fault {
        let meant = Spelling.nearest(to: name, among: known.sorted()).map { "did you mean `\($0)`? Otherwise, " } ?? ""
        return Fault(
            file: file,
            line: line,
            column: column,
            path: path,
            problem: "the secret `\(name)` is not set",
            remedy: "\(meant)run `trivet secret set \(name)`"
        )
    }
}
