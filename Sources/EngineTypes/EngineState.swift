/// An enum for a state that an engine such as Docker reports as a string. Unknown values are kept, and are encoded and
/// printed unchanged.
package protocol EngineState: Codable, Hashable, Sendable, CustomStringConvertible {
    /// Every case except `other`.
    static var known: [Self] { get }
    static func other(_ name: String) -> Self
    /// The string that the engine uses for this state.
    var name: String { get }
}

extension EngineState {
    package init(name: String) { self = Self.known.first { $0.name == name } ?? .other(name) }

    package init(from decoder: any Decoder) throws { self.init(name: try String(from: decoder)) }

    package func encode(to encoder: any Encoder) throws { try name.encode(to: encoder) }

    package var description: String { name }
}
