import Estate
import Operations
import Systems

extension UpdateStatus: Listable {
    static let columns = ["SERVICE", "IMAGE", "NEW", "SINCE", "STATE"]
    static let droppableColumns = ["IMAGE", "SINCE"]

    var cells: [String] {
        let words = reason.map { state == .refused ? $0 : "\(state): \($0)" } ?? "\(state)"
        let major: String = isHigherMajor == true ? " (major)" : ""
        let higher: String? = higherTag.map { "\(ImageReference(image).version) → \($0)\(major)" }
        let change: String = new?.change ?? higher ?? "-"
        return [
            services.joined(separator: ", "), ImageReference.short(image), change,
            new.map { LocalTime.text($0.since) } ?? "-", words,
        ]
    }

    /// The lines printed below the table: a link to the image's changes, a higher version, and the last result.
    var remarks: [String] {
        [
            new?.link.map { "what changed: \($0)" },
            new?.rehearsal.map { "rehearsal: \($0)" },
            higherVersions.map { "the registry has \($0); to upgrade, change `image` in the Compose file" },
            last.flatMap { last in last.outcome.map { "last update, \(LocalTime.text(last.began)): \($0)" } },
        ]
        .compactMap { $0.map { "\(name): \(Terminal.visible($0))" } }
    }
}
