/// The two wire types of Protocol Buffers that Trivet needs (protobuf.dev/programming-guides/encoding).
struct Protobuf: Equatable {
    enum Value: Equatable {
        case number(UInt64)
        case bytes([UInt8])
    }

    struct Field: Equatable {
        var number: UInt64
        var value: Value
    }

    private enum WireType: UInt64 {
        case varint = 0
        case fixed64 = 1
        case lengthPrefixed = 2
        case fixed32 = 5
    }

    private(set) var fields: [Field] = []

    init(_ fields: KeyValuePairs<UInt64, Value>) { self.fields = fields.map { Field(number: $0.key, value: $0.value) } }

    /// Returns nil for a message that is cut off or malformed.
    init?(decoding bytes: [UInt8]) {
        var rest = bytes[...]
        while !rest.isEmpty {
            guard let key = Self.readVarint(&rest), let type = WireType(rawValue: key & 7),
                let value = Self.read(type, &rest)
            else { return nil }
            fields.append(Field(number: key >> 3, value: value))
        }
    }

    var encoded: [UInt8] {
        fields.flatMap { field -> [UInt8] in
            let key = { (type: WireType) in Self.varint(field.number << 3 | type.rawValue) }
            switch field.value {
            case .number(let number): return key(.varint) + Self.varint(number)
            case .bytes(let bytes): return key(.lengthPrefixed) + Self.varint(UInt64(bytes.count)) + bytes
            }
        }
    }

    subscript(number: UInt64) -> Value? { fields.last { $0.number == number }?.value }

    /// The embedded messages of a field, which may be repeated.
    func messages(_ number: UInt64) -> [Protobuf] {
        fields.compactMap { field in
            guard field.number == number, case .bytes(let bytes) = field.value else { return nil }
            return Protobuf(decoding: bytes)
        }
    }

    private static func varint(_ number: UInt64) -> [UInt8] {
        number < 0x80 ? [UInt8(number)] : [UInt8(number & 0x7f) | 0x80] + varint(number >> 7)
    }

    private static func read(_ type: WireType, _ rest: inout ArraySlice<UInt8>) -> Value? {
        let length: UInt64?
        switch type {
        case .varint: return readVarint(&rest).map(Value.number)
        case .fixed64: length = 8
        case .fixed32: length = 4
        case .lengthPrefixed: length = readVarint(&rest)
        }
        guard let length, length <= rest.count else { return nil }
        defer { rest = rest.dropFirst(Int(length)) }
        return .bytes(Array(rest.prefix(Int(length))))
    }

    private static func readVarint(_ rest: inout ArraySlice<UInt8>) -> UInt64? {
        var number: UInt64 = 0
        for shift in stride(from: 0, to: 64, by: 7) {
            guard let byte = rest.popFirst() else { return nil }
            number |= UInt64(byte & 0x7f) << shift
            if byte < 0x80 { return number }
        }
        return nil
    }
}
