import Escaping

extension YAMLNode {
    /// The value as one line of YAML, with every string in quotes and without tags.
    package var flowText: String {
        switch content {
        case .scalar(let text, _): return isNull ? "null" : Quote.yaml(text)
        case .list(let items): return "[" + items.map(\.flowText).joined(separator: ", ") + "]"
        case .mapping(let entries):
            let pairs: [String] = entries.map { "\(Quote.yaml($0.key)): \($0.value.flowText)" }
            return "{ " + pairs.joined(separator: ", ") + " }"
        }
    }
}
