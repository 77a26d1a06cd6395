import Escaping
import Estate
import Import

/// An application on an old server that is being converted to a stack.
struct Application {
    struct CronJob {
        var service: String
        var schedule: String
        /// Names the cron job or timer that this job replaces.
        var origin: String
        /// The command and arguments that precede `sh -c`, such as `runuser`.
        var launcher: [String] = []
        var shell = "sh"
        var script = ""
        var user: String?
        /// The stack's secret variables that the script reads, each with the prefix `JOB_`.
        var secretVariables: [String] = []

        var dependsOnTimeZone: Bool { schedule != "@hourly" && !schedule.hasByteSuffix(" * * * *") }

        func entry(in stack: String) -> YAMLValue {
            var job = YAMLValue.texts(["run": "\(stack)/\(service)", "at": schedule])
            job["command"] = .inline(.texts(launcher + [shell, "-c", script]))
            if let user { job["user"] = .text(user) }
            return job
        }
    }

    var spec: StackSpec
    var plan = MovePlan()
    /// The contents of the stack's text files, keyed by their names in the stack's directory.
    var files: [String: String] = [:]
    var binaryFiles: [String: [UInt8]] = [:]
    var secrets: [String: Secret] = [:]
    var logins: [OldDatabases.Login] = []
    /// The redirects to declare under `edge.routes`, by route.
    var redirects: [String: RouteOptions] = [:]
    /// The limits that the proxies on the old server put on labelled sites.
    var labelRules = LabelRules()
    var sites = SiteStack()
    var localServices: [LocalService] = []
    /// The first name of each site on the old server that the application serves.
    var siteNames: [String] = []
    var jobs: [CronJob] = []
    /// The cron jobs, timers and services that concern the application, whether or not they move.
    var commands: [CronLine] = []
    /// The place of each cron job and unit that the move disables on the old server.
    var disabledCronPlaces: Set<String> = []
    /// False for a site that only serves static files, and so needs no database.
    var runsCode = true
    /// Describes the containers, Compose files or site that the stack was created from, for the report.
    var origin = ""
    /// The reasons why the application cannot be added.
    var obstacles: [String] = []

    init(_ name: String) {
        spec = StackSpec(name: name, compose: "stacks/\(name)/compose.yaml", overrides: [])
        spec.reads = ["stacks/\(name)"]
    }

    var name: String { spec.name }

    /// Whether the old web server runs the application itself, without containers.
    var isSite: Bool { plan.containers.isEmpty && plan.services.isEmpty }

    var filesByEstatePath: [String: [UInt8]] {
        var all: [String: [UInt8]] = [:]
        for (file, content) in binaryFiles { all["stacks/\(name)/\(file)"] = content }
        for (file, text) in files { all["stacks/\(name)/\(file)"] = Array(text.utf8) }
        return all
    }

    /// Records a decision, which stops the move until the operator accepts it. Equal names are numbered later.
    mutating func decide(_ name: String, _ text: String) {
        plan.namedDecisions = (plan.namedDecisions ?? []) + [MoveDecision(name: name, text: text)]
    }

    /// Records a fact that the operator should know, but that does not stop the move.
    mutating func note(_ text: String) { plan.notes = ((plan.notes ?? []) + [text]).unique }

    /// Converts the application's Compose files. Any reference to a file outside the stack's directory is an error,
    /// even an optional one.
    func read(in estate: Estate) -> ComposeResult {
        var source = FileSource(contents: filesByEstatePath)
        source.check = { [directory = "stacks/\(name)"] path in
            guard Paths.isWithin(path, directory) else {
                throw FileRefusal("`\(path)` is outside \(directory)", "remove it")
            }
        }
        return ComposeReader.read(stack: spec, of: estate, files: source, secrets: secrets)
    }

    /// Stores a value as a secret and returns the secret's name. An existing secret with the same value is reused.
    mutating func secret(_ value: String, for variable: String) -> String {
        if let known = secrets.first(where: { $0.value.reveal() == value }) { return known.key }
        var name = "\(spec.name)-\(Paths.slug(String(variable.lowercased().suffix(30))))"
        if secrets[name] != nil { name += "-\(secrets.count)" }
        secrets[name] = Secret(value)
        return name
    }

    /// Stores a value as a secret, and returns the variable through which the stack's files can refer to it.
    mutating func variable(_ wanted: String, holding value: String) -> String {
        let held = EnvironmentValue.Value.secret(SecretReference(secret(value, for: wanted)))
        var name = Names.isVariable(wanted) ? wanted : "SECRET"
        while let other = spec.environment.first(where: { $0.name == name }) {
            if other.value == held { return name }
            name += "_"
        }
        spec.environment.append(EnvironmentValue(name: name, value: held))
        return name
    }

    /// Plans the copy of a directory into a volume, and returns the volume's name without the stack prefix.
    mutating func volume(for path: String, called wanted: String, isDatabase: Bool = false) -> String {
        if let known = plan.folders.first(where: { $0.path == path }) {
            return String(known.volume.dropFirst(name.count + 1))
        }
        var short = Paths.slug(String(wanted.suffix(30)))
        if short.isEmpty || plan.folders.contains(where: { $0.volume == "\(name)_\(short)" }) {
            short += "files\(plan.folders.count)"
        }
        plan.folders.append(MovePlan.Folder(path: path, volume: "\(name)_\(short)", isDatabase: isDatabase))
        return short
    }

    /// Adds routes for a site. If that would drop the site's access restrictions, it leaves the decision to the
    /// operator instead.
    mutating func route(_ site: OldSite, to service: String, port: Int, keepsRules: Bool = false) {
        plan.web = (plan.web + [site.server]).unique
        siteNames.append(site.names[0])
        guard keepsRules || !site.restricts else {
            return decide(
                "access",
                "\(site.server) restricts access to this site, but a route would be public; if that is acceptable, "
                    + "add `routes: { \(site.names[0]): \(service):\(port) }` before the move"
            )
        }
        var options = RouteOptions()
        if site.servesPlainHTTP {
            options.servesHTTP = true
            note(
                "\(site.names[0]) responds over plain HTTP, so its routes have `http: true`. Remove that to redirect "
                    + "visitors to HTTPS, unless a device that cannot follow a redirect sends data to the site."
            )
        }
        spec.routes += site.names.map { Route(hostName: $0, service: service, port: port, options: options) }
    }
}
