internal import Engines
internal import Escaping
package import Estate
internal import FoundationEssentials
internal import Systems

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
    }

    package private(set) var estateText: String
    package private(set) var files: [String: String] = [:]
    package private(set) var secrets: [String: Secret] = [:]
    package private(set) var entries: [Entry] = []
    private var rest: [String] = []
    private let login: String

    package init(
        _ old: OldServer,
        login: String,
        estate: Estate,
        text: String,
        source: FileSource,
        secrets known: [String: Secret]
    ) {
        (estateText, self.login) = (text, login)
        let all = Self.applications(of: old, in: estate, login: login)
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
                application.obstacles = add(application, source, known)
            }
            entries.append(entry(application, old))
        }
        let engines = ["sshd", "apache2", "nginx", "mariadbd", "mysqld", "docker", "containerd", "systemd"]
        rest = old.databases.sizes.keys.sorted().filter { name in
            !all.contains { $0.logins.contains { $0.database == name } }
        }.map {
            "the database \($0): no application's settings have its password; `trivet db follow \(login):\($0)` brings it"
        }
        rest += CronLine.all(of: old).filter { line in !all.contains { $0.plan.cron.contains(line.text) } }.map {
            "a line of cron that runs `\($0.command.prefix { $0 != " " })`"
        }
        rest += OldSite.all(of: old).map { $0.names[0] }.filter { name in !entries.contains { $0.routes.contains(name) }
        }.map { "the site \($0)" }
        rest += old.lines("host", "ports").filter { !engines.contains(where: $0.hasPrefix) }.map {
            $0.replacingBytes(" ", with: " at port ")
        }
        rest += old.lines("host", "timers").map { "the timer \($0)" }
        rest += old.docker("containers").filter {
            $0["State"]["Running"] != true && $0["Config"]["Labels"]["com.docker.swarm.task.id"] == .null
        }
        .map { "the stopped container \($0["Name"].text?.dropFirst() ?? "")" }
        rest += (old.found["certificate"] ?? [:]).keys.sorted().map {
            "the certificate of \($0): change the DNS before \(old.lines("certificate", $0).joined())"
        }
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
    private mutating func add(_ application: Application, _ source: FileSource, _ known: [String: Secret]) -> [String] {
        var application = application
        var text = EstateText.adding(application.spec, to: estateText)
        if let login = application.logins.first {
            var database = YAMLValue.texts(["user": login.user, "routing": "writer"])
            database["password"] = .number("!secret \(application.secret(login.password, for: "db"))")
            text = text.flatMap {
                EstateText.adding(.number(database.flow), at: ["database", "databases", login.database], to: $0)
            }
        }
        for (index, job) in application.jobs.enumerated() {
            text = text.flatMap { EstateText.adding(job, at: ["jobs", "\(application.name)-\(index + 1)"], to: $0) }
        }
        guard let text else { return ["the estate file has a database or job of its name already, or no place for it"] }
        let encoder = StatusCoding.encoder()
        encoder.outputFormatting.formUnion([.prettyPrinted, .withoutEscapingSlashes])
        application.files[MovePlan.file] = (try? encoder.encode(application.plan)).map {
            String(decoding: $0, as: UTF8.self) + "\n"
        }
        let taken =
            application.placed.filter { (try? source.read($0)) ?? $1 != $1 }.map(\.key)
            + application.secrets.filter { known[$0] ?? $1 != $1 }.map { "the secret \($0.key)" }
        let (files, secrets) = (files.merging(application.placed) { $1 }, secrets.merging(application.secrets) { $1 })
        let values = known.merging(secrets) { $1 }
        let faults = EstateCheck.check(
            estateText: text,
            file: "trivet.yaml",
            files: source.below(files),
            secretNames: Set(values.keys),
            values: values
        ).faults
        if faults.isEmpty, taken.isEmpty { (estateText, self.files, self.secrets) = (text, files, secrets) }
        return taken.sorted().map { "\($0) is there already, with other contents" }
            + faults.map { "\($0.path): \($0.problem); \($0.remedy)" }
    }

    private func entry(_ application: Application, _ old: OldServer) -> Entry {
        let (plan, sizes) = (application.plan, application.plan.folders.compactMap { old.size(of: $0.path) })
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
            + application.jobs.map { "a job, \($0["at"]?.text ?? "")" }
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

    /// `MOVING.md`
    package var report: String {
        func list(_ title: String, _ lines: [String]) -> String {
            lines.isEmpty ? "" : "\n\(title)\n\n" + lines.map { "- \($0)\n" }.joined()
        }
        let parts = entries.sorted {
            ($0.obstacles.count, $0.outage, $0.name) < ($1.obstacles.count, $1.outage, $1.name)
        }.map { entry in
            let head = "\n## \(entry.name)\n\nMade of \(entry.origin). \(ByteCount.text(entry.bytes))"
            guard entry.obstacles.isEmpty else { return "\(head).\n" + list("Not added:", entry.obstacles) }
            return "\(head), about \(Age.text(entry.outage)) of outage: `trivet move \(entry.name)`\n"
                + list("Goes by itself:", entry.moves) + list("For you to decide:", entry.decisions)
        }
        return
            "# Moving in from \(login)\n\nFirst `trivet apply`, which makes the new stacks paused. Then one after the other, in this order.\n"
            + parts.joined() + list("## What stays there", rest)
    }
}
