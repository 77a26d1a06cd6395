import Escaping
import Estate
import Planning
import Systems

/// Decides what is removed with a stack, and what stays because something else uses it.
struct StackBelongings: Sendable {
    let name: String
    let estate: Estate
    let files: CheckResult
    let traces: StackTraces
    var record: RemovedStack
    /// The things that go, and those that stay with their reasons, as the operator reads them.
    var removed: [String] = []
    var kept: [String] = []
    /// The estate file without the stack.
    private(set) var remainingText: String

    /// The stack, or nil if its entry has already been deleted.
    var own: Stack? { files.stacks.first { $0.name == name } }
    var others: [Stack] { files.stacks.filter { $0.name != name } }

    /// Returns nil if nothing shows that there has been such a stack. A database of that name alone does not.
    ///
    /// - Parameter secrets: the names of the estate's secrets.
    init?(of name: String, text: String, files: CheckResult, secrets: [String], traces: StackTraces, now: Int) throws {
        guard let estate = files.estate, let root = YAMLNode.read(text) else { return nil }
        self.name = name
        self.estate = estate
        self.files = files
        self.traces = traces
        record = RemovedStack(stack: name, time: now, estateFile: text)
        record.serviceIDs = traces.serviceIDs
        remainingText = text
        addServices()
        addVolumes()
        guard traces.isInHistory || !removed.isEmpty else { return nil }
        addDatabases(.mariadb)
        addDatabases(.postgres)
        addSettings(in: root)
        guard let remaining = EstateText.removing(record.entries, from: text) else {
            throw Failure(
                .invalid,
                "the layout of the estate file, or an anchor, keeps Trivet from removing these entries",
                words: record.entries.map(\.key).unique.joined(separator: "\n"),
                next: "write them without anchors and merge keys, then run the same command again"
            )
        }
        remainingText = remaining
        addSecrets(among: secrets)
    }

    /// Returns the stacks whose entries refer to a secret.
    func stacks(using secret: String) -> [String] {
        let paths: [String] = files.secretUses.filter { $0.name == secret }.map(\.path)
        return estate.stacks.map(\.name).filter { stack in paths.contains { $0.hasBytePrefix("stacks.\(stack).") } }
    }

    private mutating func addServices() {
        if let spec = estate.stack(named: name) {
            record.entries.append(EstateEntry(["stacks", name]))
            removed.append("its entry in the estate file")
            removed += spec.routes.map { "the route \($0.key)" }
        }
        removed += traces.services.sorted().map { "the service \($0)" }
        removed += traces.tokens.map { "the token \($0), permanently" }
        removed += traces.copies.map { "the copy \($0), permanently" }
        guard let stack = own else { return }
        let built: [String] = (stack.builds ?? []).map { ImageReference($0.image).repository }.unique
        removed += built.map { "the builds of \($0), by the registry's cleanup within a week" }
        let pushed: [String] = stack.services.map(\.image).filter { image in
            let isInRegistry: Bool = estate.registry.map { image.hasBytePrefix("\($0.server)/") } ?? false
            return isInRegistry && !built.contains(ImageReference(image).repository)
        }
        kept += pushed.unique.map { "the image \($0), which you have pushed: see `trivet image remove`" }
        kept += HostData.all(of: stack).map { "\($0.source), which is on a host and outside Trivet's volumes" }
        for other in others {
            let shared: [String] = other.externalNames(.network).filter { stack.networks.contains($0) }
            kept += shared.map { "the network \($0), which the stack \(other.name) uses" }
        }
    }

    /// Whether an undeclared volume is one of the stack's image volumes, earlier volumes or restored copies.
    private func isOwn(undeclared volume: String) -> Bool {
        let services: [String] = traces.services + (own?.services ?? []).map { "\(name)_\($0.name)" }
        if let service = ImageVolume.owner(of: volume), services.contains(service) { return true }
        // `shop_old` may never have been a stack, but only the beginning of a volume of `shop`.
        let isKnown: Bool = own != nil || traces.isInHistory || !traces.services.isEmpty
        let isPartOfOther: Bool = traces.otherStacks.contains { name.hasBytePrefix("\($0)_") }
        return traces.isName(volume, of: name) && (isKnown || !isPartOfOther)
    }

    private mutating func addVolumes() {
        let declared: [String] = own?.volumes.map(\.name) ?? []
        let external: [String] = own?.externalNames(.volume) ?? []
        for found in traces.volumes.volumes {
            var volume = RemovedStack.Volume(name: found.name, host: found.host)
            let isDeclared: Bool = declared.contains(found.name)
            guard isDeclared || external.contains(found.name) || isOwn(undeclared: found.name) else { continue }
            let other: Stack? = others.first { (stack: Stack) -> Bool in
                let names: [String] = stack.volumes.map(\.name) + stack.externalNames(.volume)
                return names.contains { $0 == found.name || (!isDeclared && found.name.hasBytePrefix("\($0)_")) }
            }
            if let user = other?.name ?? traces.otherUsers[BackupItem(.volume, found.name)] {
                kept.append("\(volume.title), which the stack \(user) uses")
            } else if external.contains(found.name) {
                kept.append("\(volume.title), which is `external`")
            } else {
                let older: [RemovedVolume] = traces.volumes.removed.filter { volume.isNamed($0.name, on: $0.host) }
                volume.earlier = older.map(\.seconds).max() ?? 0
                record.volumes.append(volume)
                removed.append(volume.title + (found.size.map { " (\(ByteCount.text($0)))" } ?? ""))
            }
        }
    }

    private mutating func addSecrets(among present: [String]) {
        let remaining: [SecretUse] = EstateReader.read(remainingText, file: "").secretUses
        // These settings use a secret without `!secret`.
        var implied: [String] = estate.monitoring?.secrets.map(\.name) ?? []
        if let dns = estate.edge.acme?.dns { implied.append(dns.secretName) }
        let used: [String] = files.secretUses.map(\.name)
        for secret in present.sorted() {
            let place: String? = remaining.first { $0.name == secret }.map { "`\($0.path)`" }
            if let user = place ?? (implied.contains(secret) ? "another setting" : nil) {
                if stacks(using: secret).contains(name) { kept.append("the secret \(secret), which \(user) uses") }
            } else if used.contains(secret) {
                record.secrets.append(secret)
                removed.append("the secret \(secret)")
            } else if secret.hasBytePrefix("\(name)-") {
                kept.append("the secret \(secret), which nothing uses: see `trivet secret remove`")
            }
        }
    }
}
