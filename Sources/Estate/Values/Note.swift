/// A message about a setting that is valid, but that Trivet converts or ignores, or that may be unintended.
package struct Note: Sendable, Hashable, Codable {
    package enum Level: String, Sendable, Codable, CaseIterable {
        /// The setting will not work as written, puts data at risk, or is probably a mistake.
        case warning
        /// Trivet converts or ignores the setting, and the operator normally does not need to act.
        case note
    }

    package var file: String
    package var line: Int?
    package var column: Int?
    /// The key path, such as `services.web.depends_on`.
    package var path = ""
    package var text: String
    package var level: Level = .warning
    /// Whether the note reports that external clients cannot reach a route or port. `trivet plan` and `trivet status`
    /// also show such notes.
    package var keepsVisitorsOut = false
}

extension Note: CustomStringConvertible {
    /// The note in the `file:line:column: message` format that editors recognise.
    package var description: String {
        let place = file + (line.map { ":\($0)" } ?? "") + (column.map { ":\($0)" } ?? "")
        return "\(place): \(path.isEmpty ? "" : "\(path): ")\(text)"
    }
}
