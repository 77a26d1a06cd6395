/// Decodes one JSON object of the router's settings. It rejects unknown keys, and its errors name the key's path.
struct SettingsObject {
    struct Key: CodingKey {
        var stringValue: String
        var intValue: Int? { nil }
        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    struct InvalidSetting: Error, CustomStringConvertible {
        var path: String
        var problem: String
        var description: String { path.isEmpty ? problem : "\(path): \(problem)" }
    }

    private let container: KeyedDecodingContainer<Key>
    private let path: [any CodingKey]

    /// Opens a JSON object for decoding, and throws if it contains an unknown key.
    ///
    /// - Parameter known: the keys that the object may contain.
    init(_ decoder: any Decoder, _ known: [String]) throws {
        container = try decoder.container(keyedBy: Key.self)
        path = decoder.codingPath
        if let unknownKey = container.allKeys.map(\.stringValue).sorted().first(where: { !known.contains($0) }) {
            throw InvalidSetting(
                path: Self.words(path + [Key(stringValue: unknownKey)]),
                problem: "unknown key; the valid keys are \(known.joined(separator: ", "))"
            )
        }
    }

    func optional<Value: Decodable>(_ name: String, as type: Value.Type = Value.self) throws -> Value? {
        do {
            return try container.decodeIfPresent(type, forKey: Key(stringValue: name))
        } catch is DecodingError {
            throw validationError(name, "the value must be \(Self.form(type))")
        }
    }

    func required<Value: Decodable>(_ name: String, as type: Value.Type = Value.self) throws -> Value {
        guard let value = try optional(name, as: type) else {
            throw validationError(name, "this required key is missing")
        }
        return value
    }

    /// Decodes a number that must be within `range`. Returns `defaultValue` if the key is absent.
    func bounded<Value: Decodable & Comparable>(_ name: String, _ range: ClosedRange<Value>, _ defaultValue: Value)
        throws
        -> Value
    {
        let value = try optional(name, as: Value.self) ?? defaultValue
        guard range.contains(value) else {
            throw validationError(name, "the value must be from \(range.lowerBound) to \(range.upperBound)")
        }
        return value
    }

    func choice<Value: RawRepresentable & CaseIterable>(_ name: String, _ defaultValue: Value) throws -> Value
    where Value.RawValue == String {
        guard let text = try optional(name, as: String.self) else { return defaultValue }
        guard let value = Value(rawValue: text) else {
            throw validationError(
                name,
                "the value must be one of \(Value.allCases.map(\.rawValue).joined(separator: ", "))"
            )
        }
        return value
    }

    func validationError(_ name: String, _ problem: String) -> InvalidSetting {
        InvalidSetting(path: Self.words(path + [Key(stringValue: name)]), problem: problem)
    }

    private static func words(_ path: [any CodingKey]) -> String {
        path.map { $0.intValue.map(String.init) ?? $0.stringValue }.joined(separator: "/")
    }

    private static func form(_ type: Any.Type) -> String {
        switch type {
        case is String.Type: "a string"
        case is Int.Type: "a whole number"
        case is Double.Type: "a number"
        case is Bool.Type: "true or false"
        default: "of the type given in docs/reference/router.md"
        }
    }
}
