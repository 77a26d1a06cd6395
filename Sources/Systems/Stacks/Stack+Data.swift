package import Estate
package import Planning

extension Stack {
    /// Returns the estate's databases that the stack can write to, whatever their engine.
    ///
    /// These are the databases that it has a password to write to, and the one that is named after the stack.
    package func databases(in estate: Estate) -> [BackupItem] {
        let mariaDB: [String] = (estate.database?.allUsers ?? []).filter { uses($0.password) }.flatMap(\.writes)
        let postgres: [String] = (estate.postgres?.allUsers ?? []).filter { uses($0.password) }.flatMap(\.writes)
        let all: [BackupItem] =
            (estate.database?.databases ?? []).map { BackupItem(.database, $0.name) }
            + (estate.postgres?.databases ?? []).map { BackupItem(.postgres, $0.name) }
        return all.filter { $0.name == name || mariaDB.contains($0.name) || postgres.contains($0.name) }
    }

    func uses(_ secret: SecretReference) -> Bool {
        ([text] + attachments.map(\.content)).flatMap(\.parts).contains { part in
            if case .secret(secret.name, _) = part { true } else { false }
        }
    }
}

extension Design {
    /// Returns the names of the stacks that can write to any of the databases among `items`.
    package func stacks(writingTo items: [BackupItem]) -> [String] {
        stacks.filter { $0.databases(in: estate).contains(where: items.contains) }.map(\.name)
    }
}

extension [Plan.Step] {
    func deploys(_ stack: String) -> Bool { contains { $0.resource == ResourceID(kind: Stack.kind, name: stack) } }
}
