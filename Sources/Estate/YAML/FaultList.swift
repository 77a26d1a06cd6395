/// Collects errors and notes while a file is parsed, so that they can all be reported together.
package final class FaultList {
    package private(set) var faults: [Fault] = []
    private(set) var notes: [Note] = []
    private(set) var secretUses: [SecretUse] = []
    private(set) var positions: [String: Position] = [:]
    var invisibleCharacters: [InvisibleCharacter] = []
    let file: String
    package let budget: ReadingBudget

    /// Creates an empty error list for a file. `budget` tracks the input size limits, which all files of one stack
    /// share.
    package init(file: String, budget: ReadingBudget = ReadingBudget()) {
        self.file = file
        self.budget = budget
    }

    func add(
        _ problem: String,
        _ remedy: String,
        path: String = "",
        at position: Position? = nil,
        missingFile: Fault.MissingFile? = nil
    ) {
        guard spend(1, of: .faults, at: position),
            spend(problem.utf8.count + remedy.utf8.count, of: .bytes, at: position)
        else { return }
        record(problem, remedy, path: path, at: position, missingFile: missingFile)
    }

    /// Records an error even if the input size limits have been exceeded.
    func record(
        _ problem: String,
        _ remedy: String,
        path: String = "",
        at position: Position?,
        missingFile: Fault.MissingFile? = nil
    ) {
        var fault = Fault(
            file: position?.file ?? file,
            line: position?.line,
            column: position?.column,
            path: path,
            problem: problem,
            remedy: namingInvisibleCharacter(remedy, at: position)
        )
        fault.missingFile = missingFile
        faults.append(fault)
    }

    func warn(_ text: String, path: String, at position: Position, keepsVisitorsOut: Bool = false) {
        note(text, level: .warning, path: path, at: position, keepsVisitorsOut: keepsVisitorsOut)
    }

    func note(
        _ text: String,
        level: Note.Level = .note,
        path: String,
        at position: Position,
        keepsVisitorsOut: Bool = false
    ) {
        guard spend(1, of: .values, at: position), spend(text.utf8.count + path.utf8.count, of: .bytes, at: position)
        else { return }
        notes.append(
            Note(
                file: position.file ?? file,
                line: position.line,
                column: position.column,
                path: path,
                text: text,
                level: level,
                keepsVisitorsOut: keepsVisitorsOut
            )
        )
    }

    func note(secret name: String, path: String, at position: Position) {
        secretUses.append(SecretUse(name: name, file: file, line: position.line, column: position.column, path: path))
    }

    func add(_ other: FaultList) {
        faults += other.faults
        notes += other.notes
        invisibleCharacters += other.invisibleCharacters
    }

    func remember(_ position: Position, of path: String) { positions[path] = position }

    /// The errors, sorted by file, line and column.
    var sorted: [Fault] {
        faults.enumerated().sorted { left, right in
            let places = (left.element.file, left.element.line ?? 0, left.element.column ?? 0, left.offset)
            return places < (right.element.file, right.element.line ?? 0, right.element.column ?? 0, right.offset)
        }.map(\.element)
    }
}

extension FaultList {
    var sortedNotes: [Note] {
        notes.enumerated().sorted { left, right in
            let places = (left.element.file, left.element.line ?? 0, left.element.column ?? 0, left.offset)
            return places < (right.element.file, right.element.line ?? 0, right.element.column ?? 0, right.offset)
        }.map(\.element)
    }
}
