import Escaping
import Estate

/// Runs the old server's scheduled commands and services in a site's image, with everything that they need.
extension Application {
    static let supplySteps =
        "install programs in the Dockerfile. To copy a directory, mount a volume there in compose.yaml, and add both "
        + "to `folders` in moving.json"

    /// Returns the steps that move a program which Trivet cannot convert.
    ///
    /// - Parameter unit: the systemd unit that runs only this program, if there is one.
    static func workerSteps(for unit: String?) -> String {
        let stopping = unit.map { "add \($0) to `units` in moving.json so that the move stops it" }
        return "run it as a service of the stack, as in docs/guides/migrate-server.md#other-writers, and "
            + (stopping ?? "stop it on the old server right before the move")
    }

    static func launcher(for line: CronLine) -> [String] { ["with-database", "runuser", "-u", line.user, "--"] }

    /// Returns a command as a script. Its errors go to the job's log, in which the agent notices a missing program.
    static func script(for line: CronLine) -> String {
        let redirection = [" 2>&1", " 2>/dev/null", " 2> /dev/null"].first(where: line.command.hasByteSuffix)
        let command = String(line.command.dropLast(redirection?.count ?? 0))
        return (line.usesHome ? "export HOME=\(Quote.shell(line.home)); cd || exit; " : "") + command
    }

    /// Turns a systemd service into a service of the stack, which the move starts in its place.
    mutating func addWorker(_ usage: CronUsage) {
        let line = usage.line
        guard line.isConvertible,
            let site = sites.indexOfService(for: usage.paths + usage.scripts.flatMap(\.namedPaths))
        else {
            let problem = "uses the data of \(name), and stays on the old server because Trivet cannot convert its unit"
            return decide(on: line, problem, next: Self.workerSteps(for: line.place))
        }
        var worker = sites.services[site]
        worker.name = unusedServiceName(line.place.bytes(before: "."))
        worker.scripts = [:]
        worker.command = Self.launcher(for: line) + ["sh", "-c", Self.script(for: line)]
        for (key, value) in line.variables.sorted(by: <) {
            worker.environment[key] = line.isSecret(key) ? "${\(variable(key, holding: value))}" : Escape.dollars(value)
        }
        sites.services.append(worker)
        disable(line)
        let missing = provide(for: usage, inService: sites.services.count - 1)
        guard !missing.isEmpty else { return }
        decide(
            on: line,
            "becomes the service \(worker.name), whose container lacks \(missing.joined(separator: ", "))",
            next: "\(Self.supplySteps). If it needs the old server's hardware, remove it from compose.yaml and from "
                + "`units` in moving.json, and let it send its data to the site"
        )
    }

    /// Adds a command's user, programs, scripts and database logins to the stack.
    ///
    /// - Parameter index: the position of the service in whose container the command runs.
    /// - Returns: the things that the container still lacks.
    mutating func provide(for usage: CronUsage, inService index: Int?) -> [String] {
        let packages = usage.programs.compactMap(\.packageName)
        let unavailable = packages.filter { sites.image?.canInstall($0) == false }
        sites.image?.require(packages.filter { !unavailable.contains($0) })
        sites.image?.add(users: [usage.line.user])
        let databases = logins.map(\.database)
        logins = (logins + usage.logins.filter { databases.contains($0.database) }).unique
        if let index {
            let content = sites.services[index].content
            for script in usage.scripts where content?.contains(script.path) != true { mount(script, inService: index) }
        }
        return usage.missing(in: self) + unavailable.map { "the package \($0)" }
    }

    private mutating func mount(_ script: OldScript, inService index: Int) {
        let file =
            MoveDecision.name("script", for: script.path) + "-"
            + Paths.slug(String(Paths.name(of: script.path).lowercased().prefix(12)))
        let variable = file.uppercased().replacingBytes("-", with: "_")
        files[file] = secretCopy(of: script.path, StoredFile.encode(script.content), called: variable)
        sites.services[index].scripts[file] = script
    }
}
