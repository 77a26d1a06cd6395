import Escaping
import Estate

/// One application of an old server, on its way to a stack.
struct Application {
    struct CronJob {
        var service: String
        var schedule: String
        /// The words before `sh -c`.
        var launcher: [String]
        var script: String

        func entry(in stack: String) -> YAMLValue {
            var job = YAMLValue.texts(["run": "\(stack)/\(service)", "at": schedule])
            job["command"] = .inline(.texts(launcher + ["sh", "-c", script]))
            return job
        }
    }

    var spec: StackSpec
    var plan = MovePlan()
    /// By their names in its directory.
    var files: [String: String] = [:]
    var secrets: [String: Secret] = [:]
    var logins: [OldDatabases.Login] = []
    var jobs: [CronJob] = []
    /// What it is made of.
    var origin = ""
    /// Why it is not added.
    var obstacles: [String] = []

    init(_ name: String) {
        spec = StackSpec(name: name, compose: "stacks/\(name)/compose.yaml", overrides: [])
        spec.reads = ["stacks/\(name)"]
    }

    var name: String { spec.name }

    var placed: [String: String] { files.reduce(into: [:]) { $0["stacks/\(name)/\($1.key)"] = $1.value } }

    /// Reads its files as the estate will. They may not name any other file, not even an optional one.
    func read(in estate: Estate) -> ComposeReading {
        var source = FileSource(placed)
        source.check = { [directory = "stacks/\(name)"] path in
            guard Paths.isWithin(path, directory) else {
                throw FileRefusal("`\(path)` is outside \(directory)", "remove it")
            }
        }
        return ComposeReader.read(stack: spec, of: estate, files: source, secrets: secrets)
    }

    static func isSecret(_ variable: String, _ value: String) -> Bool {
        let name = variable.uppercased()
        guard !["", "true", "false", "yes", "no", "0", "1"].contains(value.lowercased()), !name.hasSuffix("_FILE")
        else { return false }
        let login = value.bytes(after: "://")?.bytes(before: "/")
        return ["PASS", "PWD", "SECRET", "TOKEN", "KEY", "SALT"].contains { name.contains($0) }
            || login?.containsBytes("@") == true
    }

    /// Equal values are one secret.
    mutating func secret(_ value: String, for variable: String) -> String {
        if let known = secrets.first(where: { $0.value.reveal() == value }) { return known.key }
        var name = "\(spec.name)-\(Paths.slug(String(variable.lowercased().suffix(30))))"
        if secrets[name] != nil { name += "-\(secrets.count)" }
        secrets[name] = Secret(value)
        return name
    }

    /// - Returns: the variable that has this secret for the stack's files.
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

    /// - Returns: the volume's name in the stack.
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

    mutating func add(_ line: CronLine, to service: String, script: String, launcher: [String] = []) {
        plan.cron.append(line.text)
        guard let schedule = line.schedule else {
            return plan.decisions.append("`jobs:` has no words for the times of `\(line.text)`; it stops with the move")
        }
        jobs.append(CronJob(service: service, schedule: schedule, launcher: launcher, script: script))
    }

    /// A site that restricts its visitors is not opened to all by a slip.
    mutating func route(_ site: OldSite, to service: String, port: Int, keepsRules: Bool = false) {
        plan.web = (plan.web + [site.server]).unique
        guard keepsRules || !site.restricts else {
            return plan.decisions.append(
                "\(site.server) restricts who gets in, and a route would not; if that is fine, write `routes: { \(site.names[0]): \(service):\(port) }` before the move"
            )
        }
        spec.routes += site.names.map { Route(hostName: $0, service: service, port: port) }
    }
}
