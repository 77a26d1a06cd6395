/// One thing that is wrong in a file the operator wrote, and what to write instead.
package struct Fault: Sendable, Hashable, Codable {
    struct MissingFile: Sendable, Hashable {
        var path: String
        /// Whether the operator may have meant a path on the hosts.
        var mayBeOnHosts = false

        var problem: String { "there is no file `\(path)`\(mayBeOnHosts ? " on this machine" : "")" }
    }

    private enum CodingKeys: String, CodingKey { case file, line, column, path, problem, remedy }

    /// As the operator named it, relative to the estate file's directory where it lies below.
    package var file: String
    /// From 1; nil when the fault is of the file as a whole.
    package var line: Int?
    package var column: Int?
    /// Where in the document, such as `hosts.kestrel.address`; empty for the document itself.
    package var path: String
    /// What is wrong.
    package var problem: String
    /// What to write or do instead.
    package var remedy: String
    /// Set if the problem is that a file of a stack does not exist. It is not part of the JSON.
    var missingFile: MissingFile?

    package init(file: String, line: Int? = nil, column: Int? = nil, path: String = "", problem: String, remedy: String)
    {
        self.file = file
        self.line = line
        self.column = column
        self.path = path
        self.problem = problem
        self.remedy = remedy
    }

    /// If the fault is about a missing file, puts a prefix before that file's path.
    package mutating func prefixMissingFile(with prefix: String) {
        guard var missing = missingFile else { return }
        missing.path = prefix + missing.path
        missingFile = missing
        problem = missing.problem
    }
}

extension Fault: CustomStringConvertible {
    /// `trivet.yaml:7:12: hosts.kestrel.address: … → …`, the form editors jump to.
    package var description: String {
        var place = file
        if let line { place += ":\(line)" }
        if let column { place += ":\(column)" }
        let subject = path.isEmpty ? "" : "\(path): "
        return "\(place): \(subject)\(problem)\n    → \(remedy)"
    }
}
