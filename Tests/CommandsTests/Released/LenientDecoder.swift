import EngineTypes
import FoundationEssentials

/// Decodes a sample, and makes up the values that it lacks. A command's output may gain keys that no release has printed.
///
/// It can make up the value of an enumeration only if that is `CaseIterable`.
struct LenientDecoder: Decoder, SingleValueDecodingContainer {
    let value: JSONValue
    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(Members<Key>(value: value))
    }
    func unkeyedContainer() -> any UnkeyedDecodingContainer { Items(items: value.items) }
    func singleValueContainer() -> any SingleValueDecodingContainer { self }
    func decodeNil() -> Bool { value == .null }

    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        try scalar(type) as? Value ?? Value(from: self)
    }

    /// `()` for a type that decodes itself.
    private func scalar(_ type: Any.Type) -> Any {
        if type == String.self { return value.text ?? "" }
        if type == Bool.self { return value == .bool(true) }
        if type == Double.self { return Double(value.integer ?? 0) }
        if type == Date.self { return Date(timeIntervalSince1970: 0) }
        if let integer = type as? any BinaryInteger.Type { return integer.init(clamping: value.integer ?? 0) }
        if value == .null, let cases = type as? any CaseIterable.Type { return Self.first(of: cases) }
        return ()
    }

    private static func first<Value: CaseIterable>(of type: Value.Type) -> Any { Array(type.allCases)[0] }

    private struct Members<Key: CodingKey>: KeyedDecodingContainerProtocol {
        let value: JSONValue
        var codingPath: [any CodingKey] { [] }
        var allKeys: [Key] { value.members.keys.compactMap { Key(stringValue: $0) } }

        private func member(_ key: Key) -> LenientDecoder { LenientDecoder(value: value[key.stringValue]) }

        func contains(_ key: Key) -> Bool { !member(key).decodeNil() }
        func decodeNil(forKey key: Key) -> Bool { member(key).decodeNil() }
        func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
            try member(key).decode(type)
        }
        func nestedContainer<Inner: CodingKey>(keyedBy type: Inner.Type, forKey key: Key) -> KeyedDecodingContainer<
            Inner
        > {
            member(key).container(keyedBy: type)
        }
        func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedDecodingContainer { member(key).unkeyedContainer() }
        func superDecoder() -> any Decoder { LenientDecoder(value: value) }
        func superDecoder(forKey key: Key) -> any Decoder { member(key) }
    }

    private struct Items: UnkeyedDecodingContainer {
        let items: [JSONValue]
        var currentIndex = 0
        var codingPath: [any CodingKey] { [] }
        var count: Int? { items.count }
        var isAtEnd: Bool { currentIndex >= items.count }

        private mutating func next() -> LenientDecoder {
            defer { currentIndex += 1 }
            return LenientDecoder(value: isAtEnd ? .null : items[currentIndex])
        }

        func decodeNil() -> Bool { false }
        mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try next().decode(type) }
        mutating func nestedContainer<Inner: CodingKey>(keyedBy type: Inner.Type) -> KeyedDecodingContainer<Inner> {
            next().container(keyedBy: type)
        }
        mutating func nestedUnkeyedContainer() -> any UnkeyedDecodingContainer { next().unkeyedContainer() }
        mutating func superDecoder() -> any Decoder { next() }
    }
}
