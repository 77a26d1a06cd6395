/// How far the restore of a dump has come.
package struct DumpStage: Sendable, Equatable, Codable {
    package enum Step: String, Sendable {
        case loading
        /// The dump has loaded, and the job waits for the stack's services to stop.
        case loaded
        /// The same, but the dump has less than half as many rows as the current data.
        case smaller
        case saving, swapping, swapped
    }

    /// The name of a ``Step``. Another version's agent may report one that this version does not know.
    package var name: String
    /// The same in words, with figures.
    package var text: String

    package init(name: String, text: String = "") {
        self.name = name
        self.text = text
    }

    private var step: Step? { Step(rawValue: name) }

    package var awaitsStop: Bool { step == .loaded || losesRows }
    package var losesRows: Bool { step == .smaller }
    /// Whether the restored data is in place.
    package var isSwapped: Bool { step == .swapped }
    package var hasBegunToSwap: Bool { step == .swapping || isSwapped }
}
