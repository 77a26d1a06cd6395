import Escaping

/// Parses YAML text into a tree of nodes, and records any syntax errors.
struct YAMLText {
    private let faults: FaultList
    private let text: String
    private let events: YAMLEvents
    private var anchors: [String: YAMLNode] = [:]
    /// The current nesting depth of lists and mappings.
    private var depth = 0
    /// The line on which the latest node began.
    private var lastLine = 1

    static func read(_ text: String, faults: FaultList) -> YAMLNode? {
        var anchors: [String: YAMLNode] = [:]
        return read(text, faults: faults, anchors: &anchors)
    }

    /// Parses one of several files that share YAML anchors.
    ///
    /// - Parameter anchors: the anchors from earlier files. This file's anchors are added to them.
    static func read(_ text: String, faults: FaultList, anchors: inout [String: YAMLNode]) -> YAMLNode? {
        var reader = YAMLText(text, faults: faults)
        reader.anchors = anchors
        defer { anchors = reader.anchors }
        guard reader.isReadable() else { return nil }
        let invisible = faults.findInvisibleCharacters(in: text, isYAML: true)
        do {
            let root = try reader.document()
            faults.warn(about: invisible)
            return root
        } catch {
            reader.report(error, invisible: invisible)
            return nil
        }
    }

    /// Records a syntax error, or the invisible characters if one of them is where the parser stopped. libyaml often
    /// notices such a character only on a later line.
    private func report(_ error: YAMLEvents.Failure, invisible: [InvisibleCharacter]) {
        let isCause = invisible.contains { $0.position.line >= lastLine && $0.position.line <= error.position.line }
        guard isCause else {
            faults.warn(about: invisible)
            return faults.add(syntaxError: error, in: text)
        }
        for character in invisible {
            faults.add("this line has \(character.name)", character.remedy, at: character.position)
        }
    }

    private init(_ text: String, faults: FaultList) {
        self.faults = faults
        self.text = text
        events = YAMLEvents(text)
    }

    /// Parses the file's only document. Returns nil after recording an error.
    private mutating func document() throws(YAMLEvents.Failure) -> YAMLNode? {
        guard try events.next().kind == .document else {
            faults.add("the file is empty", "add its content, or run `trivet init` to create a starter estate file")
            return nil
        }
        guard let root = try node(events.next(), path: "") else { return nil }
        _ = try events.next()
        let next = try events.next()
        guard next.kind == .endOfText else {
            throw YAMLEvents.Failure(problem: "but found another document", position: next.position)
        }
        return root
    }

    /// Parses the complete node that starts with this event.
    private mutating func node(_ event: YAMLEvents.Event, path: String) throws(YAMLEvents.Failure) -> YAMLNode? {
        var node = YAMLNode(content: .list([]), tag: own(event.tag), position: event.position)
        node.position.file = faults.file
        lastLine = event.position.line
        // Count the tag's length towards the size limit, because a `%TAG` directive can expand a short tag to a long
        // one.
        guard faults.spend(YAMLNode.Size(bytes: event.tag?.utf8.count ?? 0), at: event.position),
            faults.check(depth, against: .depth, at: event.position),
            faults.check(path.utf8.count, against: .keyBytes, at: event.position)
        else { return nil }
        depth += 1
        defer { depth -= 1 }
        switch event.kind {
        case .scalar(let text, let plain): node.content = .scalar(text, plain: plain)
        case .alias(let name):
            guard let anchored = anchors[name] else {
                throw YAMLEvents.Failure(problem: "found undefined alias", position: event.position)
            }
            let size = anchored.size
            guard faults.spend(size, at: event.position),
                faults.check(depth - 1 + size.depth, against: .depth, at: event.position),
                faults.check(path.utf8.count + size.keyBytes, against: .keyBytes, at: event.position)
            else { return nil }
            node = anchored
        case .list:
            var items: [YAMLNode] = []
            while let next = try events.part() {
                guard let item = try self.node(next, path: "\(path)[\(items.count)]") else { return nil }
                items.append(item)
            }
            node.content = .list(items)
        default:
            guard let entries = try entries(path: path) else { return nil }
            node.content = .mapping(entries)
        }
        if let anchor = event.anchor { anchors[anchor] = node }
        return node
    }

    private mutating func entries(path: String) throws(YAMLEvents.Failure) -> [YAMLNode.Entry]? {
        var entries: [YAMLNode.Entry] = []
        var merged: [YAMLNode.Entry] = []
        var indices: [String: Int] = [:]
        while let event = try events.part() {
            guard let key = try node(event, path: path) else { return nil }
            guard case .scalar(let name, let plain) = key.content else {
                faults.add(
                    "a key must be a string, not a list or a mapping",
                    "use `key: value`",
                    path: path,
                    at: event.position
                )
                guard try node(events.next(), path: path) != nil else { return nil }
                continue
            }
            let place = path.isEmpty ? name : "\(path).\(name)"
            guard let value = try node(events.next(), path: place) else { return nil }
            if name == "<<", plain {
                merged += merge(value, path: path)
                continue
            }
            var position = event.position
            position.file = faults.file
            let entry = YAMLNode.Entry(key: name, position: position, value: value)
            if let first = indices[name] {
                let problem = "`\(name)` is defined here and again on line \(event.position.line)"
                faults.add(problem, "remove one of the two", path: place, at: entries[first].position)
                entries[first] = entry
            } else {
                indices[name] = entries.count
                entries.append(entry)
            }
            guard faults.check(entries.count, against: .keys, at: event.position) else { return nil }
        }
        var known = Set(entries.map(\.key))
        return entries + merged.filter { known.insert($0.key).inserted }
    }

    /// Returns the entries that a `<<:` merge key imports. If it lists several mappings, the first takes precedence.
    private func merge(_ value: YAMLNode, path: String) -> [YAMLNode.Entry] {
        switch value.content {
        case .mapping(let entries): return entries
        case .list(let items): return items.flatMap { merge($0, path: path) }
        case .scalar:
            faults.add("`<<` takes a mapping, not \(value.kind)", "use `<<: *name`", path: path, at: value.position)
            return []
        }
    }

    private func own(_ tag: String?) -> String? {
        guard let tag, !tag.isEmpty, tag != "!", !tag.hasPrefix("tag:yaml.org,2002:") else { return nil }
        return tag
    }

    /// Refuses a file that is too large, or that is not text.
    private func isReadable() -> Bool {
        // Limit the number of `%TAG` directives, because libyaml takes quadratic time to compare them.
        let directives = ByteSearch(for: "%TAG").ranges(in: text.utf8).count
        guard faults.check(text.utf8.count, against: .yamlBytes, at: nil),
            faults.spend(directives * 100, of: .values, at: nil)
        else { return false }
        var place = Position(line: 1, column: 1)
        for scalar in text.unicodeScalars {
            let isControl =
                scalar.value < 32 && !"\t\n\r".unicodeScalars.contains(scalar)
                || (127...159).contains(scalar.value) && scalar.value != 133
            if isControl || scalar.value == 0xFFFE || scalar.value == 0xFFFF {
                let code = String(scalar.value, radix: 16, uppercase: true)
                faults.add(
                    "the file contains a control character (U+\(code))",
                    "save the file as plain UTF-8 text",
                    at: place
                )
                return false
            }
            place =
                scalar == "\n"
                ? Position(line: place.line + 1, column: 1) : Position(line: place.line, column: place.column + 1)
        }
        return true
    }
}
