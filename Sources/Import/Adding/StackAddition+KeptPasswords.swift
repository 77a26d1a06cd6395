import Escaping
import Estate

/// Decides which passwords must stay as they are, and tells the operator about the result.
extension StackAddition {
    private static let configurationTargets = ["/etc/", "/usr/local/etc/", "/usr/share/nginx/", "/docker-entrypoint"]
    /// The host paths that belong to the system, or that manuals use as placeholders.
    private static let pathsWithoutData = [
        "/etc", "/dev", "/proc", "/sys", "/run", "/var/run", "/var/log", "/lib", "/usr", "/tmp", "/path",
    ]

    /// Whether the passwords in the files may be those of an existing installation.
    func keepsPasswords(of services: [ServiceConversion]) -> Bool {
        answers.choices.keepsPasswords ?? services.contains(where: { existingData(of: $0) != nil })
    }

    /// Returns the target of a mount that may hold data from an earlier installation.
    func existingData(of service: ServiceConversion) -> String? {
        for mount in service.mounts where mount["read_only"] != YAMLValue.flag(true) {
            guard let name = mount["source"]?.text, let target = mount["target"]?.text,
                !Self.configurationTargets.contains(where: { target.hasBytePrefix($0) })
            else { continue }
            if hasContent(name, in: service.parts) { return service.stack.secrets.seal(target).shown }
        }
        return nil
    }

    private func hasContent(_ name: String, in parts: StackParts) -> Bool {
        guard answers.choices.origin != .download else { return false }
        if let directory = parts.directories[name] {
            guard source.isDirectory(directory) else { return false }
            guard let names = try? source.list(directory) else { return true }
            return !Set(names).isSubset(of: [".gitkeep", ".gitignore", ".keep"])
        }
        if Paths.isAbsolute(name) { return !Self.pathsWithoutData.contains { Paths.isWithin(name, $0) } }
        let volume = parts.volumes.rendered[name]
        return volume?["external"] != nil || volume?["driver_opts"]?["device"] != nil
    }

    /// Returns the credentials that can be replaced without locking the application out of anything.
    func selectPublished(_ candidates: [Credential], services: [ServiceConversion], files: [String: String])
        -> [Credential]
    {
        guard !candidates.isEmpty, answers.choices.keepsPasswords != true else { return [] }
        let isForced = answers.choices.keepsPasswords == false
        if !isForced, let data = services.compactMap({ existingData(of: $0) }).first {
            decisions.append(
                "The passwords in the files were kept, because the data in \(data) may depend on them. "
                    + "If they come from a manual, anybody can log in with them. "
                    + "For a new installation, add the stack with `--passwords replace`."
            )
            return []
        }
        var kept = Set(answers.values.values)
        if !isForced { kept.formUnion(operatorsValues(among: candidates, files: files)) }
        for candidate in candidates where !kept.contains(candidate.value) && replacements.owners[candidate.value] == nil
        {
            guard let reason = reasonToKeep(candidate, services: services, files: files) else { continue }
            kept.insert(candidate.value)
            decisions.append(
                "\(candidate.name) keeps its value, because \(reason). If it comes from a manual, change it in both places."
            )
        }
        return candidates.filter { !kept.contains($0.value) }
    }

    /// Returns the passwords that the operator has evidently chosen and put into files beside the Compose file.
    private func operatorsValues(among candidates: [Credential], files: [String: String]) -> [String] {
        guard answers.choices.origin != .download else { return [] }
        var values = Set(passwordFiles(among: files).map(\.value))
        let compose = composeTexts
        for path in parsedFiles where written[path] == nil {
            guard let text = try? source.text(path), !compose.contains(text) else { continue }
            values.formUnion(EnvironmentFile.variables(in: text).values)
        }
        values.subtract(exampleValues)
        return candidates.filter { values.contains($0.value) && !$0.looksPublished }.map(\.value)
    }

    private func reasonToKeep(_ credential: Credential, services: [ServiceConversion], files: [String: String])
        -> String?
    {
        for (path, text) in files.sorted(by: { $0.key < $1.key }) where !canRewrite(path) {
            let isWholeFile = text.splitBytes(atAnyOf: "\r\n") == [credential.value]
            if isWholeFile || PasswordReplacements.occurs(credential.value, in: text) {
                return "\(Paths.name(of: path)) contains it too"
            }
        }
        let holders = services.filter { $0.output["environment"]?[credential.name]?.text == credential.value }
        guard let holder = holders.first, Passwords.isPassword(credential.name) else { return nil }
        let stem = Array(Passwords.words(credential.name).dropLast())
        for entry in environmentValues(of: holder) where Passwords.isOutsideHost(entry.value) && !stem.isEmpty {
            if Passwords.isHost(entry.name), Array(Passwords.words(entry.name).dropLast()) == stem {
                return "\(entry.name) names a server outside the stack"
            }
        }
        guard DumpEngine(image: holder.image) != .off, !stem.contains("ROOT"),
            !files.values.contains(where: { PasswordReplacements.occurs(credential.value, in: $0) })
        else { return nil }
        let client = clientWithBuiltIn(credential.value, of: holder, among: services.filter { $0 !== holder })
        return client.map { "\($0) is not given this password and seems to have it built in" }
    }

    /// Finds an application that relies on its default database password, as Paperless, Odoo and Plausible do.
    private func clientWithBuiltIn(_ password: String, of server: ServiceConversion, among others: [ServiceConversion])
        -> String?
    {
        var client: String?
        for other in others {
            let entries = environmentValues(of: other)
            let lines: [String] = entries.map(\.value) + [commandLines(of: other)]
            let isGiven = entries.contains { $0.value == password && Passwords.mayHoldSecret($0.name) }
            if isGiven || lines.contains(where: { PasswordReplacements.occurs(password, in: $0) }) { return nil }
            let isFrontEnd = other.image.containsBytes("admin")
            let namesServer = entries.contains {
                Passwords.isHost($0.name) && $0.value.bytes(before: ":") == server.name
            }
            let isNamesake = Paths.name(of: other.image).bytes(before: ":") == password
            let needsServer = other.needs.contains { $0.service == server.name }
            let assumesDefault = needsServer && password == server.programName
            if !isFrontEnd, namesServer || isNamesake || assumesDefault { client = other.name }
        }
        return client
    }

    /// Says how to read the passwords that a person must type, and which credentials still have an example's value.
    func reportCredentials(_ services: [ServiceConversion]) {
        let environments: [[Credential]] = services.map { environmentValues(of: $0) }
        var examples: [String] = []
        var reported: Set<String> = []
        for (service, entries) in zip(services, environments) {
            for entry in entries where Passwords.isSecret(entry.name) && answers.values[entry.name] == nil {
                let secret = secretName(of: entry.value)
                let real = Credential(name: entry.name, value: secret.flatMap { secrets[$0]?.reveal() } ?? entry.value)
                let isSuspect = secret == nil && (real.looksPublished || answers.choices.origin == .download)
                if real.value.hasBytePrefix("${")
                    || (real.isLiteral && (isSuspect || exampleValues.contains(real.value)))
                {
                    examples.append(entry.name + (secret.map { " (`trivet secret set \($0)`)" } ?? ""))
                } else if let secret, !service.isJob, isTypedByHand(entry, in: environments),
                    reported.insert(secret).inserted
                {
                    remarks.append(
                        "to read \(entry.name) after `trivet apply`, run `trivet exec \(spec.name)_\(service.name) -- printenv \(Quote.shell(entry.name))`"
                    )
                }
            }
        }
        guard !examples.isEmpty else { return }
        decisions.append(
            "These credentials seem to have an example's value, so set your own if you use them: \(examples.unique.joined(separator: ", "))."
        )
    }

    /// Whether a person needs the secret to log in. A web installer asks for a database password that no other service
    /// is given.
    private func isTypedByHand(_ entry: Credential, in environments: [[Credential]]) -> Bool {
        let words = Passwords.words(entry.name)
        guard Passwords.canBeGenerated(entry.name) else { return false }
        guard Passwords.isOfDatabase(entry.name) else {
            return Passwords.isPassword(entry.name) || words.contains("ADMIN")
        }
        let holders = environments.filter { entries in entries.contains { $0.value.containsBytes(entry.value) } }
        return holders.count == 1 && !words.contains("ROOT")
    }
}
