/// A YAML value and its key path, with typed accessors. An accessor records a validation error and returns nil if the
/// value has the wrong type.
struct Cursor {
    let node: YAMLNode
    let path: String
    let faults: FaultList

    var position: Position { node.position }

    func fault(_ problem: String, _ remedy: String) { faults.add(problem, remedy, path: path, at: position) }

    func report(_ diagnosis: Diagnosis) {
        faults.add(diagnosis.problem, diagnosis.remedy, path: path, at: position, missingFile: diagnosis.missingFile)
    }

    /// Records a message about this value. At the default level, `trivet check` shows it only with `--notes`.
    func note(_ text: String, level: Note.Level = .note) { faults.note(text, level: level, path: path, at: position) }

    /// Records a warning about this value, which `trivet check` always shows.
    func warn(_ text: String, keepsVisitorsOut: Bool = false) {
        faults.warn(text, path: path, at: position, keepsVisitorsOut: keepsVisitorsOut)
    }

    /// Reads an untagged scalar as a string. Numbers and booleans are returned as written.
    func text(_ example: String) -> String? {
        guard isReadable(example) else { return nil }
        guard case .scalar(let text, _) = node.content, !node.isNull else {
            fault("expected a single value, found \(node.kind)", "use \(example)")
            return nil
        }
        return text
    }

    private func isReadable(_ example: String) -> Bool {
        guard !faults.budget.isExhausted else { return false }
        guard let tag = node.tag else { return true }
        let meant = tag == "!secret" ? "a secret is not allowed here" : "the tag `\(tag)` is unknown"
        fault(meant, "use \(example)")
        return false
    }

    /// Reads a string and validates it with `isValid`. If it is invalid, records the error that `problem` returns.
    func text(_ example: String, where isValid: (String) -> Bool, _ problem: (String) -> String) -> String? {
        guard let text = text(example) else { return nil }
        guard isValid(text) else {
            fault(problem(text), "use \(example)")
            return nil
        }
        return text
    }

    /// Reads a string. If it is invalid, records that it is not `kind`, such as "a valid duration".
    func text(_ example: String, as kind: String, where isValid: (String) -> Bool) -> String? {
        text(example, where: isValid, { "`\($0)` is not \(kind)" })
    }

    /// Reads a string and converts it. If `parse` returns nil, records that the string is not `kind`.
    func parsed<Value>(_ example: String, as kind: String, by parse: (String) -> Value?) -> Value? {
        text(example, as: kind, where: { parse($0) != nil }).flatMap(parse)
    }

    func number(_ example: String, as kind: String, in allowed: ClosedRange<Int>) -> Int? {
        text(example, as: kind, where: { word in Int(word).map { allowed.contains($0) } ?? false }).flatMap { Int($0) }
    }

    func seconds(_ example: String, as kind: String, least: Int) -> Int? {
        text(example, as: kind, where: { (Periods.seconds($0) ?? -1) >= least }).flatMap(Periods.seconds)
    }

    func size(_ example: String, as kind: String, least: Int) -> Int? {
        text(example, as: kind, where: { (ByteCount.parse($0) ?? -1) >= least }).flatMap(ByteCount.parse)
    }

    func port(_ example: String) -> Int? { parsed(example, as: "a port", by: Names.port) }

    func address(_ example: String) -> String? {
        text(example, as: "an IPv4 address", where: { AddressRange.address($0) != nil })
    }

    func range(_ example: String) -> AddressRange? {
        parsed(example, as: "a range of IPv4 addresses", by: AddressRange.init)
    }

    func oneOf<Choice: CaseIterable & RawRepresentable>(_ type: Choice.Type) -> Choice?
    where Choice.RawValue == String {
        let choices = Choice.allCases.map { "`\($0.rawValue)`" }.joined(separator: ", ")
        return parsed("one of \(choices)", as: "a valid value", by: { Choice(rawValue: $0) })
    }

    func list(_ example: String) -> [Cursor]? {
        guard isReadable(example) else { return nil }
        guard case .list(let items) = node.content else {
            fault("expected a list, found \(node.kind)", "use \(example)")
            return nil
        }
        return items.enumerated().map { Cursor(node: $1, path: "\(path)[\($0)]", faults: faults) }
    }

    /// Reads a mapping. If `known` is given, any other key is an error.
    ///
    /// - Parameter remedies: specific advice for unknown keys that users often try.
    func mapping(_ example: String, known: [String]? = nil, remedies: [String: String] = [:]) -> MappingCursor? {
        guard isReadable(example) else { return nil }
        guard case .mapping(let entries) = node.content else {
            fault("expected a mapping, found \(node.kind)", "use \(example)")
            return nil
        }
        let mapping = MappingCursor(entries: entries, position: position, path: path, faults: faults)
        if let known { mapping.refuseOthers(than: known, remedies: remedies) }
        return mapping
    }

    /// Whether the value is `off` or `false`, which YAML 1.1 treats as the same boolean.
    var isOff: Bool {
        if case .scalar(let text, _) = node.content { ["off", "false"].contains(text) } else { false }
    }

    var isSecret: Bool { node.tag == "!secret" }

    /// Parses a `!secret NAME` reference and records where it is used.
    func secret() -> SecretReference? {
        guard isSecret, case .scalar(let name, _) = node.content, Names.isSecret(name) else {
            fault(
                "a secret's name may contain only letters, digits, dashes, underscores and dots",
                "use `!secret forum-db`"
            )
            return nil
        }
        faults.note(secret: name, path: path, at: position)
        return SecretReference(name)
    }
}
