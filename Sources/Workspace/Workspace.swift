import ArgumentParser
import Operations
import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization
import Systems
import Timeouts
import Trust

/// `--estate`, on every command that is about one.
struct EstateOption: ParsableArguments {
    @Option(
        name: .customLong("estate"),
        help: ArgumentHelp(
            "The estate file; else TRIVET_ESTATE, else trivet.yaml here or in a directory above.",
            valueName: "file"
        ),
        completion: .file(extensions: ["yaml", "yml"])
    )
    var file: String?

    func workspace() throws -> Workspace { try Workspace(named: file) }
}

/// The estate file and what lies beside it.
struct Workspace: Sendable {
    /// Absolute.
    let directory: String
    /// The estate file's name in it.
    let file: String

    init(named given: String?) throws {
        let environment = ProcessInfo.processInfo.environment
        let here = FileManager.default.currentDirectoryPath
        guard let path = given ?? environment["TRIVET_ESTATE"] ?? Self.nearest(from: here) else {
            throw Failure(
                .invalid,
                "there is no trivet.yaml here or in a directory above",
                next: "trivet init, or name it: --estate FILE"
            )
        }
        let absolute = Paths.isAbsolute(path) ? path : "\(here)/\(path)"
        guard HostFile.exists(absolute) else {
            throw Failure(
                .invalid,
                "there is no estate file \(path)",
                next: "trivet init, or name another: --estate FILE"
            )
        }
        var isDirectory = false
        if let status = FileStatus(absolute) { isDirectory = status.isDirectory }
        directory = isDirectory ? absolute : HostFile.parent(of: absolute)
        file = isDirectory ? "trivet.yaml" : Paths.name(of: absolute)
        if let draft = (try? text()).flatMap(EstateReader.draft) { TimeoutFactor.raise(to: draft.timeoutFactor) }
    }

    private static func nearest(from directory: String) -> String? {
        var place = directory
        while true {
            let path = "\(place == "/" ? "" : place)/trivet.yaml"
            if HostFile.exists(path) { return path }
            guard !place.isEmpty, place != "/" else { return nil }
            place = HostFile.parent(of: place)
        }
    }

    var store: SecretStore { SecretStore(directory: directory) }
    /// It knows whom the hosts' firewall lets in, for the day on which that is the reason.
    var connector: Connector {
        Connector(directory: directory, admin: (try? estate())?.network.adminRanges)
    }

    /// Never reads the key in use, the one at the usual place, or the one that `trivet recover` has left here.
    var guardedFiles: GuardedFiles {
        let usual = OperatorKey(environment: ProcessInfo.processInfo.environment.filter { $0.key == "HOME" })
        return GuardedFiles(keys: [OperatorKey().path, usual.path, "\(directory)/age.key"])
    }

    /// The place of a path that counts from the estate's directory.
    func absolute(_ path: String) -> String { Paths.isAbsolute(path) ? path : "\(directory)/\(path)" }

    var files: FileSource {
        let guarded = guardedFiles
        var source = FileSource { try GrafanaFiles.all[$0] ?? guarded.read(absolute($0)).map(FileText.text) }
        source.isDirectory = { GuardedFiles.realPath(absolute($0)).map(FileSystem.isDirectory) ?? false }
        source.check = { try guarded.refuseKey(at: absolute($0)) }
        source.realPath = { GuardedFiles.realPath(absolute($0)) }
        return source
    }

    /// Replaces the estate file, or the file that it is a link to.
    func write(_ text: String) throws {
        let path = HostFile.followed(absolute(file))
        try ConfinedDirectory(Paths.directory(of: path)).write(text, to: Paths.name(of: path))
    }

    func text() throws -> String {
        guard let bytes = try GuardedFiles().read(absolute(file)) else {
            throw Failure(
                .invalid,
                "\(directory)/\(file) cannot be read",
                next: "see that it exists and is yours to read"
            )
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Everything that is wrong at once, secrets included.
    func check(secrets: [String: Secret]?) throws -> CheckResult {
        EstateCheck.check(estateText: try text(), file: file, files: files, secretNames: secrets.map { Set($0.keys) })
    }

    /// What keeps visitors out, though the files mean to let them in; nothing while a file cannot be read.
    func closedDoors() -> [Note] { ((try? check(secrets: nil))?.notes ?? []).filter(\.keepsVisitorsOut) }

    func tellOfClosedDoors() {
        for note in closedDoors() { Terminal.say("note: \(note)") }
    }

    /// The estate alone, for commands that change something of it.
    func estate() throws -> Estate {
        let reading = EstateReader.read(try text(), file: file)
        guard let estate = reading.value else { throw InvalidEstate(faults: reading.faults) }
        return located(estate)
    }

    /// With the addresses of the servers that were ordered.
    private func located(_ estate: Estate) -> Estate {
        var estate = estate
        for (index, host) in estate.hosts.enumerated() where host.server != nil {
            guard let address = KnownHosts(directory: directory).servers[host.name] else { continue }
            estate.hosts[index].ssh = .remote(user: "root", host: address, port: nil)
        }
        return estate
    }

    /// The estate for commands that change nothing: `hosts:` is enough for them, and faults elsewhere are a note.
    ///
    /// - Throws: ``InvalidEstate`` when no host can be read.
    func draft() throws -> Estate {
        let text = try text()
        let reading = EstateReader.read(text, file: file)
        if let estate = reading.value { return located(estate) }
        guard let draft = EstateReader.draft(of: text) else { throw InvalidEstate(faults: reading.faults) }
        if !Self.isNoted.exchange(true, ordering: .relaxed) { Terminal.say(Self.note(on: reading.faults, in: file)) }
        return located(draft)
    }

    /// Once a command.
    private static let isNoted = Atomic(false)

    static func note(on faults: [Fault], in file: String) -> String {
        let more = faults.count > 3 ? ["    → `trivet check` shows all \(faults.count)"] : []
        let lines =
            ["note: \(file) has faults, and this needs only its hosts:"] + faults.prefix(3).map { "\($0)" } + more
        return lines.joined(separator: "\n") + "\n"
    }

    /// The estate with its stacks and secrets, ready to be planned.
    ///
    /// - Throws: ``InvalidEstate`` with every fault of every file.
    func intent(_ selection: Selection = Selection()) async throws -> Design {
        let secrets = try await store.load()
        let read = ReadFiles(from: files)
        let checked = EstateCheck.check(
            estateText: try text(),
            file: file,
            files: read.source,
            secretNames: Set(secrets.keys),
            values: secrets
        )
        guard checked.faults.isEmpty, let estate = checked.estate.map(located) else {
            throw InvalidEstate(faults: checked.faults)
        }
        let authority = try Authority(directory: directory, secrets: secrets)
        // Through what remembers them: with `directory` they come back after a loss.
        let named: [String: String] = try [estate.edge.acme?.root].compactMap(\.self).reduce(into: [:]) {
            $0[$1] = try read.source.text($1)
        }
        var design = Design(
            estate: estate,
            stacks: continued(checked.stacks),
            certificates: try authority.certificates(for: estate),
            logins: Logins.configuration(estate.registries, secrets: secrets),
            passwords: passwords(of: estate, secrets),
            files: named,
            directory: estate.backup == nil ? [:] : await kept(with: read.texts, secrets),
            cloudflare: estate.edge.cloudflare.map { Self.cloudflare($0, secrets) },
            selection: selection
        )
        design.send = { [connector] source, script, host in
            let receiver = connector.command(for: host, script: script)
            return try await Shell.run(VolumeSeeding.sending(absolute(source), to: receiver))
        }
        return design
    }

    /// Of an estate that is recovered each service's image with its digest, as it ran last.
    static let lastImages = "last-images.json"

    /// What ran in the same version runs again, and not what its tag leads to by now.
    private func continued(_ stacks: [Stack]) -> [Stack] {
        let text = HostFile.text("\(directory)/\(Self.lastImages)") ?? "{}"
        let running = (try? JSONDecoder().decode([String: String].self, from: Data(text.utf8))) ?? [:]
        return stacks.map { stack in
            var stack = stack
            for index in stack.services.indices {
                let service = stack.services[index]
                guard let last = running["\(stack.name)_\(service.name)"].map(ImageReference.origin) else { continue }
                let (old, new) = (ImageReference(last), ImageReference(service.image))
                if service.accepts(old), old.digest != nil, new.digest == nil { stack.services[index].lastImage = last }
            }
            return stack
        }
    }

    /// Once the stacks run, the hosts know it.
    func forgetWhatRan() { try? FileManager.default.removeItem(atPath: "\(directory)/\(Self.lastImages)") }

    /// `TRIVET_CLOUDFLARE` names another server, for rehearsals.
    private static func cloudflare(_ spec: CloudflareSpec, _ secrets: [String: Secret]) -> Cloudflare.Client {
        Cloudflare.Client(
            account: spec.account,
            token: secrets[spec.token.name]?.reveal() ?? "",
            address: ProcessInfo.processInfo.environment["TRIVET_CLOUDFLARE"] ?? Cloudflare.address
        ) { seconds in
            Terminal.say("Cloudflare's rate limit is reached: waiting \(seconds) s")
            return (try? await Task.sleep(for: .seconds(seconds))) != nil
        }
    }

    /// The estate file and what Trivet keeps in its directory, by name.
    var beside: [String] { [file, "secrets.yaml.age", "authority.pem", "known_hosts", "recipients.txt", "ssh_config"] }

    /// All by which the estate could be applied from another machine. What lies outside of its directory is not kept.
    private func kept(with read: [String: String], _ secrets: [String: Secret]) async -> [String: String] {
        let own = read.filter { path, _ in Paths.staysInside(path) }
        var all = beside.reduce(into: own) { $0[$1] = HostFile.text("\(directory)/\($1)") }
        all[EstateSeal.name] = await seal(secrets)?.text(of: all)
        return all
    }

    /// Where several operators apply the estate, those of the recovery sheets count: their own would differ.
    private func seal(_ secrets: [String: Secret]) async -> EstateSeal? {
        if let shared = EstateSeal(secrets) { return shared }
        guard !store.isShared else { return nil }
        return (try? await RecoveryLine()).map(EstateSeal.init)
    }

    private func passwords(of estate: Estate, _ secrets: [String: Secret]) -> [String: Secret] {
        let users = estate.database?.allUsers.map(\.password) ?? []
        let others = (estate.monitoring?.secrets ?? []) + [estate.backup?.password].compactMap(\.self)
        let names = Set((users + others).map(\.name))
        return secrets.filter { names.contains($0.key) }
    }
}

/// Remembers what was read.
private final class ReadFiles: Sendable {
    private let all = Mutex<[String: String]>([:])
    private let origin: FileSource

    init(from origin: FileSource) { self.origin = origin }

    var texts: [String: String] { all.withLock { $0 } }

    var source: FileSource {
        var source = origin
        source.read = { [self] path in
            let text = try origin.read(path)
            if let text { all.withLock { $0[path] = text } }
            return text
        }
        return source
    }
}

/// Docker's `config.json`, which carries the logins of registries (docs.docker.com/reference/cli/docker/login).
enum Logins {
    static func configuration(_ registries: [RegistryLogin], secrets: [String: Secret]) -> SealedText? {
        guard !registries.isEmpty else { return nil }
        let entries = registries.map { login -> SealedText.Part in
            let password = secrets[login.password.name]?.reveal() ?? ""
            let token = Data("\(login.user):\(password)".utf8).base64EncodedString()
            let key = login.server == ImageReference.hub ? ImageReference.hubLoginKey : login.server
            return .secret(name: login.password.name, Secret("\"\(key)\":{\"auth\":\"\(token)\"}"))
        }
        let separated = entries.enumerated().flatMap { index, part in index == 0 ? [part] : [.text(","), part] }
        return SealedText(parts: [.text(#"{"auths":{"#)] + separated + [.text("}}")])
    }
}
