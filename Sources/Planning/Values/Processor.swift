/// A processor architecture that Trivet runs on. The raw value is the name that Debian and Docker use.
package enum Processor: String, Sendable, Codable, CaseIterable {
    case amd64, arm64

    /// The architecture for which the running program was built.
    package static var own: Processor {
        #if arch(arm64)
        .arm64
        #else
        .amd64
        #endif
    }

    /// The name that `uname -m` prints.
    package var machine: String {
        switch self {
        case .amd64: "x86_64"
        case .arm64: "aarch64"
        }
    }

    package init?(machine: String) {
        guard let found = Self.allCases.first(where: { $0.machine == machine }) else { return nil }
        self = found
    }
}
