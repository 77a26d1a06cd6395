/// The files of the built-in stacks, which Trivet generates from the estate's settings and the operator's files.
package struct GeneratedFiles: Sendable {
    /// The contents, keyed by path.
    package var texts: [String: String] = [:]
    /// The errors in the operator's files.
    package var faults: [Fault] = []
    /// The notes for the operator. They replace any notes about the generated files, which nobody can edit.
    package var notes: [Note] = []

    package init() {}
}
