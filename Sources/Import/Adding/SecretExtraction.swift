import Escaping
package import Estate

/// Moves plain-text passwords from a new stack's files and variables into named secrets.
package struct SecretExtraction {
    package private(set) var spec: StackSpec
    /// The stack's new secrets, by name.
    package private(set) var secrets: [String: Secret]

    package init(spec: StackSpec, secrets: [String: Secret]) {
        self.spec = spec
        self.secrets = secrets
    }

    /// Returns the name of the stack variable that holds this value as a secret, adding one if necessary.
    package mutating func variable(holding value: String) -> String {
        let held = secret(holding: value)
        if let known = spec.environment.first(where: { $0.value == held }) { return known.name }
        let name = Self.numbered("TRIVET_SECRET_", besides: Set(spec.environment.map(\.name)))
        spec.environment.append(EnvironmentValue(name: name, value: held))
        return name
    }

    /// Returns a file's content with each secret replaced by a placeholder.
    ///
    /// - Parameter isParsed: whether it is a Compose or env file, in which case secrets are stored unescaped.
    package mutating func extract(_ known: KnownSecrets, from text: String, isParsed: Bool) -> String {
        known.replacingMatches(in: text) { match in
            SecretPlaceholder.text(for: variable(holding: isParsed ? match.spelling.inCompose : match.spelling.written))
        }
    }

    /// Returns a file's content with its private keys replaced by a placeholder.
    package mutating func extractPrivateKeys(from text: String) -> String {
        // A placeholder would no longer be filled once it is part of a secret.
        guard let keys = PrivateKeyText.find(in: text), !keys.containsBytes("${") else { return text }
        return text.replacingBytes(keys, with: SecretPlaceholder.text(for: variable(holding: keys)))
    }

    /// Stores a variable's entire value as a secret if it contains a known password, as a database URL may.
    package mutating func extractFromEnvironment(_ known: KnownSecrets) {
        for (index, variable) in spec.environment.enumerated() {
            guard case .text(let text) = variable.value, !known.matches(in: "\(variable.name)=\(text)").isEmpty else {
                continue
            }
            spec.environment[index].value = secret(holding: text)
        }
    }

    private mutating func secret(holding value: String) -> EnvironmentValue.Value {
        let name =
            secrets.filter { $0.value == Secret(value) }.keys.min()
            ?? Self.numbered("\(spec.name)-secret-", besides: Set(secrets.keys))
        secrets[name] = Secret(value)
        return .secret(SecretReference(name))
    }

    private static func numbered(_ stem: String, besides taken: Set<String>) -> String {
        var number = 1
        while taken.contains("\(stem)\(number)") { number += 1 }
        return "\(stem)\(number)"
    }
}
