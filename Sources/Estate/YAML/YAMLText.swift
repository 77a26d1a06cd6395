/// Reads YAML text into nodes; whatever is wrong with it becomes a fault.
struct YAMLText {
    /// What an alias repeats, and how many nodes that is.
    struct Anchored {
        var node: YAMLNode
        var size: Int
    }

    private let faults: FaultList
    private let text: String
    private let events: YAMLEvents
    private var anchors: [String: Anchored] = [:]
    /// Aliases can blow a small file up without bound.
    private var budget = 50_000

    static func read(_ text: String, faults: FaultList) -> YAMLNode? {
        var anchors: [String: Anchored] = [:]
        return read(text, faults: faults, anchors: &anchors)
    }

    /// - Parameter anchors: of the files before it, and afterwards its own too.
    static func read(_ text: String, faults: FaultList, anchors: inout [String: Anchored]) -> YAMLNode? {
        var reader = YAMLText(text, faults: faults)
        reader.anchors = anchors
        defer { anchors = reader.anchors }
        guard reader.isReadable() else { return nil }
        do { return try reader.document() } catch {
            faults.add(syntaxError: error, in: reader.text)
            return nil
        }
    }

    private init(_ text: String, faults: FaultList) {
        self.faults = faults
        self.text = text.unicodeScalars.first == "\u{feff}" ? String(text.unicodeScalars.dropFirst()) : text
        events = YAMLEvents(self.text)
    }

    /// Nil where a fault says why.
    private mutating func document() throws(YAMLEvents.Failure) -> YAMLNode? {
        guard try events.next().kind == .document else {
            faults.add("the file is empty", "write what it describes; `trivet init` makes one to start from")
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

    /// Reads on to the end of what an event begins.
    private mutating func node(_ event: YAMLEvents.Event, path: String) throws(YAMLEvents.Failure) -> YAMLNode? {
        let before = budget
        var node = YAMLNode(content: .list([]), tag: own(event.tag), position: event.position)
        node.position.file = faults.file
        budget -= 1
        switch event.kind {
        case .scalar(let text, let plain): node.content = .scalar(text, plain: plain)
        case .alias(let name):
            guard let anchored = anchors[name] else {
                throw YAMLEvents.Failure(problem: "found undefined alias", position: event.position)
            }
            budget -= anchored.size
            node = anchored.node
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
        guard budget > 0 else {
            faults.add("the file is too large once its aliases are followed", "use fewer aliases (`*name`)")
            return nil
        }
        if let anchor = event.anchor { anchors[anchor] = Anchored(node: node, size: before - budget) }
        return node
    }

    private mutating func entries(path: String) throws(YAMLEvents.Failure) -> [YAMLNode.Entry]? {
        var entries: [YAMLNode.Entry] = []
        var merged: [YAMLNode.Entry] = []
        while let event = try events.part() {
            guard let key = try node(event, path: path) else { return nil }
            guard case .scalar(let name, let plain) = key.content else {
                faults.add(
                    "a key must be a text, not a list or a mapping",
                    "write `key: value`",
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
            if let first = entries.firstIndex(where: { $0.key == name }) {
                let problem = "`\(name)` stands here and again in line \(event.position.line)"
                faults.add(problem, "remove one of the two", path: place, at: entries[first].position)
                entries[first] = entry
            } else {
                entries.append(entry)
            }
        }
        var known = Set(entries.map(\.key))
        return entries + merged.filter { known.insert($0.key).inserted }
    }

    /// What `<<:` brings in; the first of several mappings wins.
    private func merge(_ value: YAMLNode, path: String) -> [YAMLNode.Entry] {
        switch value.content {
        case .mapping(let entries): return entries
        case .list(let items): return items.flatMap { merge($0, path: path) }
        case .scalar:
            faults.add("`<<` takes a mapping, not \(value.kind)", "write `<<: *name`", path: path, at: value.position)
            return []
        }
    }

    private func own(_ tag: String?) -> String? {
        guard let tag, !tag.isEmpty, tag != "!", !tag.hasPrefix("tag:yaml.org,2002:") else { return nil }
        return tag
    }

    /// Refuses what is no text, and nesting that would exhaust the parser's stack.
    private func isReadable() -> Bool {
        guard text.utf8.count <= 1 << 20 else {
            faults.add("the file is larger than 1 MB", "this cannot be meant: check which file it is")
            return false
        }
        var place = Position(line: 1, column: 1)
        var depth = 0
        for scalar in text.unicodeScalars {
            let isControl =
                scalar.value < 32 && !"\t\n\r".unicodeScalars.contains(scalar)
                || (127...159).contains(scalar.value) && scalar.value != 133
            if isControl || scalar.value == 0xFFFE || scalar.value == 0xFFFF {
                let code = String(scalar.value, radix: 16, uppercase: true)
                faults.add(
                    "the file holds a control character (U+\(code))",
                    "save the file as plain UTF-8 text",
                    at: place
                )
                return false
            }
            if scalar == "[" || scalar == "{" { depth += 1 }
            if scalar == "]" || scalar == "}" { depth = max(0, depth - 1) }
            let runs = place.column > 2000 && scalar == "-"
            guard depth < 1000, !runs else {
                faults.add("the file is nested too deeply", "write it with fewer levels", at: place)
                return false
            }
            place =
                scalar == "\n"
                ? Position(line: place.line + 1, column: 1) : Position(line: place.line, column: place.column + 1)
        }
        return true
    }
}
