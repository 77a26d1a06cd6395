package import Estate
import FoundationEssentials
package import Planning

/// Installs the settings for image updates on every host. The agent on the Swarm leader acts on them.
/// See docs/internals/updates.md.
package enum ImageUpdatesSystem: System {
    package static let name = SystemName("updates")
    /// The settings directory. Each stack has its own file, so that `trivet deploy` can update one stack alone.
    package static let directory = "/etc/trivet/updates"
    package static let logins = "\(directory)/logins"
    package static let token = "\(directory)/token"
    /// The key that encrypts the stored services of earlier releases.
    package static let releaseKey = "\(directory)/release-key"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard !design.stacks.isEmpty else { return [] }
        let rules = design.stacks.compactMap { StackUpdates($0, in: design.estate) }.map {
            File(
                "\(directory)/\($0.stack).json",
                SealedText(StatusCoding.encoder().text($0) + "\n")
            )
        }
        let key = Secret(Digest.sha256("\(design.certificates.console.reveal())/releases"))
        var secrets = [
            File(logins, design.logins ?? "{}", mode: "0600"),
            File(releaseKey, SealedText(secret: "key of the releases", key), mode: "0600"),
        ]
        if design.estate.hasUpdates {
            let text = SealedText(secret: "token of the update hook", Secret(token(in: design)))
            secrets.append(File(token, text, mode: "0600"))
        }
        return [.directory(Directory(directory))] + (secrets + rules).map(Resource.file)
    }

    package static func isAppliedByDeploy(_ resource: Resource) -> Bool { true }

    /// Builds a command that removes image copies from the estate's registry, except those of `images`.
    package static func tidy(keeping images: [String], root: String? = nil) -> Command {
        let digests = Set(images.compactMap { ImageReference(ImageReference.origin(of: $0)).digest }).sorted()
        return ShellFile(PackageResources.copies_sh).call("tidy", [root ?? SharedRegistry.root] + digests, timeout: 600)
            .whileProgressing
    }

    package static func token(in design: Design) -> String {
        String(Digest.sha256("\(design.certificates.console.reveal())/updates").prefix(32))
    }
}

/// One stack's image update settings, as agents read them.
package struct StackUpdates: Sendable, Equatable, Codable {
    package var stack: String
    package var policy: UpdatePolicy
    package var rule = UpdateRule()
    /// The names of the services that can be updated, grouped by image and in dependency order. Those whose policy is
    /// `off` here have none in the estate file, and are updated only on request.
    package var units: [[String]]
    /// The same for the services with `update: off` or a digest in their line, which only a deployment changes.
    package var fixedUnits: [[String]]?
    var databases: [String] = []
    var otherItems: [String]?
    /// The services whose images the operator publishes. It is nil in files from older versions.
    package var own: [String]?
    /// The `http` watches on the stack's routes.
    package var watches: [PageCheck]?
    /// The databases for the rehearsal of an update. It is nil if the stack has none, or no policy.
    package var copiedDatabases: StackDatabases?

    /// The estate's databases that the stack can write to.
    package var items: [BackupItem] {
        get { StoredItems(databases: databases, others: otherItems).items }
        set {
            let stored = StoredItems(newValue)
            (databases, otherItems) = (stored.databases, stored.others)
        }
    }

    /// Whether the agent looks for new images or takes releases for any service.
    package var hasPolicy: Bool {
        policy != .off || (rule.services ?? [:]).values.contains { $0.policy != nil && $0.policy != .off }
    }

    /// Returns the settings with the policy and rule of one service in place of the stack's.
    func applied(to service: String) -> StackUpdates {
        var settings = self
        settings.policy = rule.services?[service]?.policy ?? policy
        settings.rule = rule.applied(to: service)
        return settings
    }
}

extension StackUpdates {
    init?(_ stack: Stack, in estate: Estate) {
        guard let spec = estate.stack(named: stack.name) else { return nil }
        let needs = stack.services.reduce(into: [:]) { $0[$1.name] = $1.needs }
        let rank = { (service: Stack.Service) in (Stack.needs(of: service.name, in: needs).count, service.name) }
        let ordered: [Stack.Service] = stack.services.sorted { rank($0) < rank($1) }
        func isFixed(_ service: Stack.Service) -> Bool {
            spec.ignoresImages(of: service.name) || ImageReference(service.image).digest != nil
        }
        let updated: [Stack.Service] = ordered.filter { !isFixed($0) }
        let fixed: [Stack.Service] = ordered.filter { isFixed($0) }
        self.init(stack: stack.name, policy: spec.update, rule: spec.updateRule, units: Self.grouping(updated))
        fixedUnits = fixed.isEmpty ? nil : Self.grouping(fixed)
        items = stack.databases(in: estate)
        if hasPolicy { copiedDatabases = StackDatabases(of: stack, in: estate) }
        own = updated.filter { estate.owns(image: $0.image) }.map(\.name)
        watches = PageCheck.watches(on: spec.routes.map(\.key.description), in: estate)
    }

    private static func grouping(_ services: [Stack.Service]) -> [[String]] {
        let groups: [[String]] = Dictionary(grouping: services, by: \.image).values.map { $0.map(\.name) }
        return groups.sorted { $0[0] < $1[0] }
    }
}
