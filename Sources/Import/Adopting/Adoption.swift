internal import Escaping
package import Estate
internal import FoundationEssentials

/// What an old server adds to an estate's directory. Pure; an application that cannot move is only told of.
package struct Adoption: Sendable {
    package struct Entry: Sendable, Codable {
        package var name: String
        package var origin: String
        package var routes: [String]
        package var bytes: Int
        /// Seconds, about.
        package var outage: Int
        package var moves: [String]
        package var decisions: [String]
        /// Why it was not added.
        package var obstacles: [String]

        func redacted(by known: KnownSecrets) -> Entry {
            var entry = self
            entry.origin = known.redacted(origin)
            entry.moves = moves.map(known.redacted)
            entry.decisions = decisions.map(known.redacted)
            entry.obstacles = obstacles.map(known.redacted)
            return entry
        }
    }

    package private(set) var estateText: String
    package private(set) var files: [String: String] = [:]
    package private(set) var secrets: [String: Secret] = [:]
    package private(set) var entries: [Entry] = []
    private(set) var rest: [String] = []
    let login: String

    package init(
        _ old: OldServer,
        login: String,
        estate: Estate,
        text: String,
        source: FileSource,
        secrets known: [String: Secret]
    ) {
        estateText = text
        self.login = login
        let all = Self.applications(of: old, in: estate, login: login)
        let search = KnownSecrets(all, of: old, besides: known)
        for var application in all {
            let databases = application.logins.map(\.database).unique
            application.spec.from = login
            application.plan.databases = databases
            application.plan.accounts = application.logins.map(\.account).unique.filter {
                old.databases.databases(of: $0).isSubset(of: databases)
            }
            application.obstacles += all.filter { $0.name != application.name && $0.obstacles.isEmpty }.compactMap {
                Self.tie(application, $0)
            }
            application.obstacles += application.plan.faults
            if databases.count > 1 {
                application.obstacles.append(
                    "it has several databases, and one is followed at a time; move them by `trivet db load --from`"
                )
            }
            if application.plan.web.isEmpty, !application.spec.routes.isEmpty {
                application.plan.decisions.append(
                    "no Apache or nginx forwards its visitors: change its names in the DNS right after the move"
                )
            }
            if application.obstacles.isEmpty, estate.stack(named: application.name) == nil {
                application.obstacles = add(application, to: estate, source, known, search)
            }
            entries.append(entry(application, old).redacted(by: search))
        }
        rest = remains(of: old, besides: all).map(search.redacted)
    }

    private static func applications(of old: OldServer, in estate: Estate, login: String) -> [Application] {
        var taken = Set(estate.stacks.filter { $0.from != login }.map(\.name))
        func name(_ wanted: some StringProtocol) -> String {
            var name = Paths.slug(String(wanted.lowercased().prefix(20)))
            while !taken.insert(name).inserted { name += "-old" }
            return name
        }
        let groups = Dictionary(grouping: OldService.all(of: old), by: \.group).sorted { $0.key < $1.key }
        return groups.map { Application(name($0), services: $1, of: old, in: estate) }
            + OldSite.all(of: old).filter(\.ports.isEmpty).compactMap { site in
                site.root.map {
                    Application(
                        name(site.names[0].trimmingPrefix("www.").prefix { $0 != "." }),
                        site: site,
                        root: $0,
                        of: old,
                        in: estate
                    )
                }
            }
    }

    /// One would go on writing to what the other has taken along.
    private static func tie(_ one: Application, _ other: Application) -> String? {
        let path = one.plan.folders.map(\.path).first { path in
            other.plan.folders.contains { Paths.isWithin($0.path, path) || Paths.isWithin(path, $0.path) }
        }
        let shared = path ?? one.logins.map(\.database).first(where: other.logins.map(\.database).contains)
        return shared.map {
            "it shares \($0) with \(other.name); move both by `trivet volume copy` and `trivet db follow`"
        }
    }

    /// - Returns: its faults; then nothing is added.
    private mutating func add(
        _ application: Application,
        to estate: Estate,
        _ source: FileSource,
        _ known: [String: Secret],
        _ search: KnownSecrets
    ) -> [String] {
        var application = application
        let password = application.logins.first.map { application.secret($0.password, for: "db") }
        application.extract(search, in: estate)
        guard let text = estateText(with: application, password: password) else {
            return ["the estate file has a database or job of its name already, or no place for it"]
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted, .withoutEscapingSlashes]
        application.files[MovePlan.file] = (try? encoder.encode(application.plan)).map {
            String(decoding: $0, as: UTF8.self) + "\n"
        }
        var leaking = application.placed.filter { !search.matches(in: $0.value).isEmpty }.keys.sorted()
        if search.matches(in: text).count > search.matches(in: estateText).count { leaking.append("the estate file") }
        guard leaking.isEmpty else {
            return leaking.map { "\($0) would hold a password in plain text; write its stack by hand" }
        }
        let taken =
            application.placed.filter { (try? source.read($0)) ?? $1 != $1 }.map(\.key)
            + application.secrets.filter { known[$0] ?? $1 != $1 }.map { "the secret \($0.key)" }
        let files = files.merging(application.placed) { $1 }
        let secrets = secrets.merging(application.secrets) { $1 }
        let values = known.merging(secrets) { $1 }
        let faults = EstateCheck.check(
            estateText: text,
            file: "trivet.yaml",
            files: source.below(files),
            secretNames: Set(values.keys),
            values: values
        ).faults
        if faults.isEmpty, taken.isEmpty {
            estateText = text
            self.files = files
            self.secrets = secrets
        }
        return taken.sorted().map { "\($0) is there already, with other contents" }
            + faults.map { "\($0.path): \($0.problem); \($0.remedy)" }
    }

    /// - Parameter password: the name of the secret for its database.
    private func estateText(with application: Application, password: String?) -> String? {
        var text = EstateText.adding(application.spec, to: estateText)
        if let login = application.logins.first, let password {
            var database = YAMLValue.texts(["user": login.user, "routing": "writer"])
            database["password"] = .secret(named: password)
            text = text.flatMap {
                EstateText.adding(.inline(database), at: ["database", "databases", login.database], to: $0)
            }
        }
        for (index, job) in application.jobs.enumerated() {
            text = text.flatMap {
                EstateText.adding(
                    job.entry(in: application.name),
                    at: ["jobs", "\(application.name)-\(index + 1)"],
                    to: $0
                )
            }
        }
        return text
    }

    private func entry(_ application: Application, _ old: OldServer) -> Entry {
        let plan = application.plan
        let sizes = application.plan.folders.compactMap { old.size(of: $0.path) }
        let rows = plan.databases.compactMap { old.databases.sizes[$0] }.reduce(0, +)
        let compared = plan.folders.filter(\.isDatabase).compactMap { old.size(of: $0.path)?.bytes }.reduce(rows, +)
        var moves = zip(plan.folders, sizes).map {
            "\($0.path) → volume \($0.volume): \(ByteCount.text($1.bytes)) in \($1.files) files"
        }
        moves +=
            plan.databases.map { "the database \($0): \(ByteCount.text(rows))" }
            + application.spec.routes.map { "the route \($0.hostName)" }
        moves +=
            plan.images.keys.sorted().map { "the image \($0)" }
            + application.jobs.map { "a job, \($0.schedule)" }
        let findings = old.databases.findings(of: plan.databases).map {
            "\($0.object): \($0.problem)"
                + ($0.statement == nil ? "" : "; `trivet db check \(login):\($0.database) --fix`")
        }
        return Entry(
            name: application.name,
            origin: application.origin,
            routes: application.spec.routes.map(\.hostName),
            bytes: sizes.map(\.bytes).reduce(rows, +),
            outage: (plan.containers.isEmpty && plan.services.isEmpty ? 6 : 15) + sizes.map(\.files).reduce(0, +) / 1000
                + compared / (80 << 20),
            moves: moves,
            decisions: plan.decisions + findings,
            obstacles: application.obstacles
        )
    }
}
