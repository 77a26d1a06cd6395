import Escaping
package import Estate
import FoundationEssentials
package import Hosts
import Planning
import Synchronization
import Systems
import Timeouts
package import Trust

/// The estate's directory on the operator's machine, with the estate file, secrets and pinned host keys.
package struct Workspace: Sendable {
    /// The absolute path of the directory that contains the estate file.
    package let directory: String
    /// The name of the estate file within `directory`.
    package let file: String

    package let key: OperatorKey
    /// Shows a note to the operator.
    let say: @Sendable (String) -> Void

    package init(
        named given: String?,
        key: OperatorKey = OperatorKey(),
        say: @escaping @Sendable (String) -> Void = { _ in }
    ) throws {
        self.key = key
        self.say = say
        let environment = ProcessInfo.processInfo.environment
        let here = FileManager.default.currentDirectoryPath
        guard let path = given ?? environment["TRIVET_ESTATE"] ?? Self.nearest(from: here) else {
            throw Failure(
                .invalid,
                "there is no trivet.yaml here or in a directory above",
                next: "run `trivet init` to create an estate, or select one with --estate FILE"
            )
        }
        let absolute = Paths.isAbsolute(path) ? path : "\(here)/\(path)"
        guard HostFile.exists(absolute) else {
            throw Failure(
                .invalid,
                "there is no estate file \(path)",
                next: "run `trivet init` to create an estate, or select another with --estate FILE"
            )
        }
        let isDirectory = FileStatus(absolute)?.isDirectory == true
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

    package var store: SecretStore { SecretStore(directory: directory, key: key) }
    /// The SSH connector for this estate. It gets `network.admin`, so that errors can list the addresses that the
    /// firewall allows.
    package var connector: Connector {
        let network = (try? estate())?.network
        return Connector(directory: directory, admin: network?.ssh == .anywhere ? nil : network?.adminRanges)
    }

    /// A file reader that refuses the operator's keys.
    package var guardedFiles: GuardedFiles { GuardedFiles(keys: keyPaths) }

    /// The operator's keys: the one in use, the default one, and any that `trivet recover` left in the estate's directory.
    var keyPaths: [String] {
        let usual = OperatorKey(environment: ProcessInfo.processInfo.environment.filter { $0.key == "HOME" })
        return [key.path, usual.path, "\(directory)/age.key"]
    }

    /// Resolves a path relative to the estate's directory. A recovered copy stands in for a checkout's missing file.
    package func absolute(_ path: String) -> String { recoveredCopy(of: path) ?? place(of: path) }

    package var files: FileSource {
        let guarded = guardedFiles
        var source = FileSource { try guarded.read(absolute($0)) }
        source.isDirectory = { GuardedFiles.realPath(absolute($0)).map(FileSystem.isDirectory) ?? false }
        source.isExecutable = { (Inode(HostFile.followed(absolute($0)))?.permissions ?? 0) & 0o100 != 0 }
        source.generate = { estate, files, places in
            GrafanaFiles.generate(for: estate, files: files, places: places) { try FileSystem.names(in: absolute($0)) }
        }
        source.check = { try guarded.refuseKey(at: absolute($0)) }
        source.list = { try FileSystem.names(in: absolute($0)) }
        source.timeZoneTable = { HostFile.text(TimeZoneReader.table) ?? "" }
        source.realPath = { realPath(of: $0) }
        source.lastImage = { lastImages[$0] }
        return source
    }

    /// Replaces the estate file, or the file that it is a link to.
    package func write(_ text: String) throws {
        let path = HostFile.followed(absolute(file))
        try ConfinedDirectory(Paths.directory(of: path)).write(text, to: Paths.name(of: path))
    }

    package func text() throws -> String {
        guard let bytes = try GuardedFiles().read(absolute(file)) else {
            throw Failure(
                .invalid,
                "\(directory)/\(file) cannot be read",
                next: "check that the file exists and that you have permission to read it"
            )
        }
        return try TextFile.decode(bytes, named: file)
    }

    /// Validates the estate and its stacks, and returns all errors together, including missing secrets.
    package func check(secrets: [String: Secret]?) throws -> CheckResult {
        EstateCheck.check(estateText: try text(), file: file, files: files, secretNames: secrets.map { Set($0.keys) })
    }

    /// Returns the warnings about services that are meant to be published but that visitors cannot reach. The list is
    /// empty if a file cannot be read.
    package func ingressWarnings() -> [Note] { ((try? check(secrets: nil))?.notes ?? []).filter(\.keepsVisitorsOut) }

    package func report(_ warnings: [Note]) {
        for note in warnings { say("warning: \(note)") }
    }

    /// Reads and validates the estate file without its stacks, for commands that make changes.
    package func estate() throws -> Estate {
        let reading = EstateReader.read(try text(), file: file)
        guard let estate = reading.value else { throw InvalidEstate(faults: reading.faults) }
        return located(estate)
    }

    /// Returns the estate with the SSH addresses of its provisioned servers filled in.
    func located(_ estate: Estate) -> Estate {
        var estate = estate
        for (index, host) in estate.hosts.enumerated() where host.server != nil {
            guard let address = KnownHosts(directory: directory).servers[host.name] else { continue }
            estate.hosts[index].ssh = .remote(user: "root", host: address, port: nil)
        }
        return estate
    }

    /// Reads the estate leniently, for read-only commands. They need only `hosts:`, so other errors are shown as a
    /// note.
    ///
    /// - Throws: ``InvalidEstate`` when no host can be read.
    package func draft() throws -> Estate {
        let text = try text()
        let reading = EstateReader.read(text, file: file)
        if let estate = reading.value { return located(estate) }
        guard let draft = EstateReader.draft(of: text) else { throw InvalidEstate(faults: reading.faults) }
        if !Self.isNoted.exchange(true, ordering: .relaxed) { say(Self.note(on: reading.faults, in: file)) }
        return located(draft)
    }

    /// Whether the note about errors in the estate file has been shown, so that it appears only once per command.
    private static let isNoted = Atomic(false)

    static func note(on faults: [Fault], in file: String) -> String {
        let more = faults.count > 3 ? ["    → `trivet check` shows all \(faults.count)"] : []
        let lines =
            ["note: \(file) has errors, but this command needs only its hosts:"] + faults.prefix(3).map { "\($0)" }
            + more
        return lines.joined(separator: "\n") + "\n"
    }

    /// The names of the estate file and of the other files that Trivet keeps in its directory.
    package var beside: [String] {
        [file, "secrets.yaml.age", "authority.pem", "known_hosts", "recipients.txt", "ssh_config"]
    }
}
