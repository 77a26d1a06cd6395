/// The settings under `logs`, which say what hosts store about visitors' requests.
package struct LogSettings: Sendable, Equatable {
    package enum Detail: String, Sendable, CaseIterable {
        /// Addresses are shortened to their network.
        case masked
        case full
        /// Requests are only counted.
        case off
    }

    package var requests = Detail.masked
    package var keepSeconds = 14 * Periods.day

    package init() {}
}
