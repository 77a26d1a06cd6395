import CYAML

/// Wraps libyaml's parser and returns its events one at a time.
@safe
final class YAMLEvents {
    struct Event {
        enum Kind: Equatable {
            case scalar(String, plain: Bool)
            case alias(String)
            case list
            case mapping
            /// The end of a list, mapping or document.
            case end
            case document
            case endOfText
        }

        var kind: Kind
        var anchor: String?
        var tag: String?
        var position: Position
    }

    /// A syntax error as libyaml reports it.
    struct Failure: Error {
        var problem: String
        var position: Position
        /// The start of the construct that was being parsed when the error occurred, such as an opening quote.
        var begin: Position?
    }

    private let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    private let text: UnsafeMutableBufferPointer<UInt8>

    init(_ text: String) {
        let bytes = Array(text.utf8)
        unsafe self.text = .allocate(capacity: bytes.count)
        _ = unsafe self.text.initialize(from: bytes)
        unsafe parser.initialize(to: yaml_parser_t())
        unsafe yaml_parser_initialize(parser)
        unsafe yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        unsafe yaml_parser_set_input_string(parser, self.text.baseAddress, bytes.count)
    }

    deinit {
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
        unsafe text.deallocate()
    }

    func next() throws(Failure) -> Event {
        var event = unsafe yaml_event_t()
        repeat {
            unsafe yaml_event_delete(&event)
            guard unsafe yaml_parser_parse(parser, &event) == 1 else { throw failure }
        } while unsafe event.type == YAML_STREAM_START_EVENT
        defer { unsafe yaml_event_delete(&event) }
        var read = Event(kind: .end, position: Self.position(unsafe event.start_mark))
        switch unsafe event.type {
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let bytes = unsafe UnsafeBufferPointer(start: scalar.value, count: scalar.length)
            let text = unsafe String(decoding: bytes, as: UTF8.self)
            read.kind = .scalar(text, plain: unsafe scalar.style == YAML_PLAIN_SCALAR_STYLE)
            read.anchor = unsafe Self.text(scalar.anchor)
            read.tag = unsafe Self.text(scalar.tag)
        case YAML_SEQUENCE_START_EVENT:
            read.kind = .list
            read.anchor = unsafe Self.text(event.data.sequence_start.anchor)
            read.tag = unsafe Self.text(event.data.sequence_start.tag)
        case YAML_MAPPING_START_EVENT:
            read.kind = .mapping
            read.anchor = unsafe Self.text(event.data.mapping_start.anchor)
            read.tag = unsafe Self.text(event.data.mapping_start.tag)
        case YAML_ALIAS_EVENT: read.kind = .alias(unsafe Self.text(event.data.alias.anchor) ?? "")
        case YAML_DOCUMENT_START_EVENT: read.kind = .document
        case YAML_STREAM_END_EVENT, YAML_NO_EVENT: read.kind = .endOfText
        default: break
        }
        return read
    }

    /// Returns the next event, or nil at the end of the current list or mapping.
    func part() throws(Failure) -> Event? {
        let event = try next()
        return event.kind == .end ? nil : event
    }

    private var failure: Failure {
        let parser = unsafe parser.pointee
        let hasBegin = unsafe parser.context != nil
        return Failure(
            problem: unsafe parser.problem.map { unsafe String(cString: $0) } ?? "it cannot be read",
            position: Self.position(unsafe parser.problem_mark),
            begin: hasBegin ? Self.position(unsafe parser.context_mark) : nil
        )
    }

    private static func position(_ mark: yaml_mark_t) -> Position {
        Position(line: Int(mark.line) + 1, column: Int(mark.column) + 1)
    }

    private static func text(_ bytes: UnsafeMutablePointer<yaml_char_t>?) -> String? {
        unsafe bytes.map { unsafe String(cString: $0) }
    }
}
