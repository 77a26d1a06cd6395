import Escaping
package import Estate
import FoundationEssentials
package import Hosts
import Planning
import Synchronization
import Systems
import Timeouts
package import Trust

/// The estate file and what lies beside it.
package struct Workspace: Sendable {
    /// Absolute.
    package let directory: String
    /// The estate file's name in it.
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

    package var store: SecretStore { SecretStore(directory: directory, key: key) }
    /// It knows whom the hosts' firewall lets in, for the day on which that is the reason.
    package var connector: Connector {
        Connector(directory: directory, admin: (try? estate())?.network.adminRanges)
    }

    /// Never reads the key in use, the one at the usual place, or the one that `trivet recover` has left here.
    package var guardedFiles: GuardedFiles {
        let usual = OperatorKey(environment: ProcessInfo.processInfo.environment.filter { $0.key == "HOME" })
        return GuardedFiles(keys: [key.path, usual.path, "\(directory)/age.key"])
    }

    /// The place of a path that counts from the estate's directory.
    package func absolute(_ path: String) -> String { Paths.isAbsolute(path) ? path : "\(directory)/\(path)" }

    package var files: FileSource {
        let guarded = guardedFiles
        var source = FileSource { try GrafanaFiles.all[$0] ?? guarded.read(absolute($0)).map(FileText.text) }
        source.isDirectory = { GuardedFiles.realPath(absolute($0)).map(FileSystem.isDirectory) ?? false }
        source.check = { try guarded.refuseKey(at: absolute($0)) }
        source.realPath = { GuardedFiles.realPath(absolute($0)) }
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
                next: "see that it exists and is yours to read"
            )
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Everything that is wrong at once, secrets included.
    package func check(secrets: [String: Secret]?) throws -> CheckResult {
        EstateCheck.check(estateText: try text(), file: file, files: files, secretNames: secrets.map { Set($0.keys) })
    }

    /// What keeps visitors out, though the files mean to let them in; nothing while a file cannot be read.
    package func closedDoors() -> [Note] { ((try? check(secrets: nil))?.notes ?? []).filter(\.keepsVisitorsOut) }

    package func tellOfClosedDoors() {
        for note in closedDoors() { say("note: \(note)") }
    }

    /// The estate alone, for commands that change something of it.
    package func estate() throws -> Estate {
        let reading = EstateReader.read(try text(), file: file)
        guard let estate = reading.value else { throw InvalidEstate(faults: reading.faults) }
        return located(estate)
    }

    /// With the addresses of the servers that were ordered.
    func located(_ estate: Estate) -> Estate {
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
    package func draft() throws -> Estate {
        let text = try text()
        let reading = EstateReader.read(text, file: file)
        if let estate = reading.value { return located(estate) }
        guard let draft = EstateReader.draft(of: text) else { throw InvalidEstate(faults: reading.faults) }
        if !Self.isNoted.exchange(true, ordering: .relaxed) { say(Self.note(on: reading.faults, in: file)) }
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

    /// The estate file and what Trivet keeps in its directory, by name.
    package var beside: [String] {
        [file, "secrets.yaml.age", "authority.pem", "known_hosts", "recipients.txt", "ssh_config"]
    }
}
