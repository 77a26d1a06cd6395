import Escaping
import Estate

/// Gives a database's root account its own secret where an example uses one password for all accounts.
extension StackAddition {
    func separateRootPassword() {
        guard !replacements.owners.isEmpty else { return }
        let services = convert().services
        guard let shared = sharedRootPassword(among: services), let secret = secretName(of: shared.value) else {
            return
        }
        let before = userSecrets(of: services)
        let earlier = (spec: spec, secrets: secrets, changes: changes)
        let password = Passwords.make()
        let held = EnvironmentValue.Value.secret(SecretReference(secret))
        var names: [String] = spec.environment.filter { $0.value == held }.map(\.name).filter(Passwords.isOfRoot)
        if names.isEmpty { names = [unusedVariable(like: shared.name)] }
        for name in names { share(password, as: name) }
        for service in convert().services {
            for entry in environmentValues(of: service)
            where Passwords.isOfRoot(entry.name) && secretName(of: entry.value) == secret {
                overrideValue(at: ["environment", entry.name], of: service, with: VariableMark.text(for: names[0]))
            }
        }
        // Undo the change if the source takes other passwords from root's variable.
        guard userSecrets(of: convert().services) != before else { return }
        spec = earlier.spec
        secrets = earlier.secrets
        changes = earlier.changes
    }

    /// Returns root's password if it is the generated one of the application's user, and nothing else needs it as root.
    private func sharedRootPassword(among services: [ServiceConversion]) -> Credential? {
        let servers = services.filter { DumpEngine(image: $0.image) == .mariadb }
        let entries: [Credential] = servers.flatMap { environmentValues(of: $0) }
        func setting(_ key: String) -> Credential? {
            entries.first { $0.name == "MYSQL_\(key)" || $0.name == "MARIADB_\(key)" }
        }
        guard let root = setting("ROOT_PASSWORD"), let user = setting("USER"), setting("PASSWORD")?.value == root.value,
            let variable = VariableMark.variable(in: root.value), answers.values[variable] == nil,
            replacements.variables.values.contains(variable)
        else { return nil }
        var uses: [String] = written.filter { !parsedFiles.contains($0.key) && $0.value.containsBytes("${trivet:") }
            .map(\.value)
        for service in services {
            let values: [String] = environmentValues(of: service).filter { !Passwords.isOfRoot($0.name) }.map(\.value)
            let texts: [String] = commandLines(of: service).splitBytes(at: "\n") + [values.joined(separator: " ")]
            uses += texts.filter { $0.containsBytes(root.value) }
        }
        // A client that names no user logs in as root.
        let isOnlyForUser = uses.allSatisfy { $0.containsBytes(user.value) && !$0.containsBytes("root") }
        return isOnlyForUser ? root : nil
    }

    /// Returns the name of the secret in each variable that is not root's.
    private func userSecrets(of services: [ServiceConversion]) -> [String: String] {
        var found: [String: String] = [:]
        for service in services {
            for entry in environmentValues(of: service) where !Passwords.isOfRoot(entry.name) {
                found["\(service.name) \(entry.name)"] = secretName(of: entry.value)
            }
        }
        return found
    }
}
