import Escaping
import Planning

/// Something that Trivet cannot carry over unchanged. It stops `trivet move` until the operator accepts it by name.
package struct MoveDecision: Sendable, Hashable, Codable {
    /// The argument for `--accept`, such as `cron-3fa2`.
    package var name: String
    package var text: String

    package init(name: String, text: String) {
        self.name = name
        self.text = text
    }

    /// Returns a name that is the same in every run, such as `cron-3fa2`.
    ///
    /// - Parameter subject: identifies the decision among those of its kind. It must not contain a secret, because the
    ///   hash would help to guess it.
    package static func name(_ kind: String, for subject: String) -> String {
        "\(kind)-\(Digest.sha256(subject).prefix(4))"
    }

    /// Removes duplicates, and gives each decision a name of its own that needs no quotes in a shell.
    static func distinct(_ decisions: [MoveDecision]) -> [MoveDecision] {
        var seen: Set<MoveDecision> = []
        var taken: Set<String> = []
        return decisions.filter { seen.insert($0).inserted }.map { decision in
            let stem = Paths.slug(decision.name.lowercased())
            var name = stem
            var number = 1
            while !taken.insert(name).inserted {
                number += 1
                name = "\(stem)-\(number)"
            }
            return MoveDecision(name: name, text: decision.text)
        }
    }
}
