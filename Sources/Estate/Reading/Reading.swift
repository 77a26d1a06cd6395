/// The result of parsing a file: either its value or all its validation errors.
package struct Reading<Value: Sendable>: Sendable {
    /// The parsed value, or nil if there are errors.
    package var value: Value?
    /// The validation errors, in file order.
    package var faults: [Fault]
    /// Every `!secret` reference in the file, collected even if the file has errors.
    package var secretUses: [SecretUse]
    /// The source position of each key, for reporting errors that are found later while reading other files.
    package var places: KeyPositions
    /// Messages about settings that are valid but may be unintended.
    package var notes: [Note]
}

/// Maps key paths such as `stacks.site.routes.weather.example` to their line and column in a file.
package struct KeyPositions: Sendable, Equatable {
    package var file: String
    package var positions: [String: Position]

    package init(file: String, positions: [String: Position] = [:]) {
        self.file = file
        self.positions = positions
    }

    /// Creates an error at a key path. If the path is unknown, the error has no line number.
    package func fault(at path: String, _ problem: String, _ remedy: String) -> Fault {
        let position = positions[path]
        return Fault(
            file: file,
            line: position?.line,
            column: position?.column,
            path: path,
            problem: problem,
            remedy: remedy
        )
    }

    package func note(at path: String, _ text: String, level: Note.Level) -> Note {
        let position = positions[path]
        return Note(file: file, line: position?.line, column: position?.column, path: path, text: text, level: level)
    }
}
