/// An error message and suggested fix that have no source position yet. Reporting it at a position creates a ``Fault``.
struct Diagnosis {
    var problem: String
    var remedy: String
    var missingFile: Fault.MissingFile?
}

extension Diagnosis {
    init(missing file: Fault.MissingFile, remedy: String) {
        self.init(problem: file.problem, remedy: remedy, missingFile: file)
    }
}
