/// A problem and its remedy. It becomes a ``Fault`` when it is reported at a place in a file.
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
