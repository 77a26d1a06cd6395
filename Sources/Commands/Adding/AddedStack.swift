import Escaping
import Estate
import Hosts
import Planning
import Trust

/// An addition in the paths of the estate's directory, checked together with the estate and ready to be written.
struct AddedStack {
    private(set) var spec: StackSpec
    /// Contents by their paths.
    private(set) var files: [String: String] = [:]
    /// Where each is copied from, by its path.
    private(set) var directories: [String: String] = [:]
    private(set) var secrets: [String: Secret]
    private var estateText = ""
    private let workspace: Workspace

    /// - Throws: all faults; nothing is written yet.
    init(_ addition: StackAddition, from source: AddSource, into workspace: Workspace, secrets known: [String: Secret])
        throws
    {
        (spec, self.workspace) = (addition.spec, workspace)
        if source.server != nil, let path = source.asked.filter(AddSource.isOutside).min() {
            throw Failure(
                .invalid,
                "the downloaded file wants \(path) from this machine",
                next: "read it; if that is meant, add a copy of it"
            )
        }
        guard addition.faults.isEmpty else {
            throw InvalidEstate(faults: addition.faults.map { Self.named($0, at: source) })
        }
        // A secret of an earlier try may be in the application's data already.
        secrets = addition.secrets.filter { known[$0.key] == nil }
        place(addition, source)
        guard let text = EstateText.adding(spec, to: try workspace.text()) else {
            throw Failure(
                .invalid,
                "\(workspace.file) has no place for another stack",
                next: "write `stacks:` on a line of its own there"
            )
        }
        estateText = text
        try check(known.merging(secrets) { old, _ in old })
    }

    private static func named(_ fault: Fault, at source: AddSource) -> Fault {
        var fault = fault
        if fault.file != "trivet.yaml" { fault.file = "\(source.server ?? "")/\(fault.file)" }
        fault.problem = fault.problem.replacingBytes(
            "there is no file `",
            with: "there is no file `\(source.server ?? "")/"
        )
        return fault
    }

    /// All keeps its place among the others, below `stacks/NAME`. Files in the estate's directory stay where they are.
    private mutating func place(_ addition: StackAddition, _ source: AddSource) {
        let home = String(HostFile.followed(workspace.directory).dropFirst())
        let needed = (source.asked + addition.written.keys).filter { !AddSource.isOutside($0) }
        var top = Paths.directory(of: spec.compose)
        while !top.isEmpty, !needed.allSatisfy({ $0 == top || $0.hasBytePrefix("\(top)/") }) {
            top = Paths.directory(of: top)
        }
        let stays = source.server == nil && "\(top)/".hasBytePrefix("\(home)/")
        let placed = { [name = spec.name] (path: String) in
            stays ? Paths.rest(of: path, behind: home) : Paths.join("stacks/\(name)", Paths.rest(of: path, behind: top))
        }
        for (path, content) in (stays ? [:] : source.found).merging(addition.written, uniquingKeysWith: { $1 }) {
            files[placed(path)] = content
        }
        for path in source.directories where !stays { directories[placed(path)] = "/" + path }
        (spec.compose, spec.overrides) = (placed(spec.compose), spec.overrides?.map(placed))
    }

    private func check(_ secrets: [String: Secret]) throws {
        for (path, content) in files.sorted(by: { $0.key < $1.key })
        where try workspace.files.read(path) ?? content != content {
            throw Failure(
                .invalid,
                "\(path) is there already, with other contents",
                next: "move it away, or choose another `--name`"
            )
        }
        var all = workspace.files.below(files)
        all.isDirectory = { [directories, other = all.isDirectory] in directories[$0] != nil || other($0) }
        let before = try workspace.check(secrets: secrets).faults.map { [$0.path, $0.problem] }
        let result = EstateCheck.check(
            estateText: estateText,
            file: workspace.file,
            files: all,
            secretNames: Set(secrets.keys),
            values: secrets
        )
        let faults = result.faults.filter { !before.contains([$0.path, $0.problem]) }
        guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
    }

    /// The estate file comes last: until then the same command can be run again.
    func write() async throws {
        if !secrets.isEmpty { try await workspace.store.update { $0.merge(secrets) { old, _ in old } } }
        for (path, origin) in directories {
            try HostFile.makeDirectory("\(workspace.directory)/\(path)")
            try await Shell.check(
                Command("cp", ["-a", "\(origin)/.", "\(workspace.directory)/\(path)"], timeout: 86_400),
                what: "copying \(origin) failed"
            )
        }
        for (path, content) in files { try save(FileText.bytes(of: content), to: "\(workspace.directory)/\(path)") }
        try save(Array(estateText.utf8), to: HostFile.followed("\(workspace.directory)/\(workspace.file)"))
    }

    /// Files of variables may hold passwords.
    private func save(_ bytes: [UInt8], to path: String) throws {
        try HostFile.write(
            path,
            bytes,
            mode: FileStatus(path)?.mode ?? (path.hasSuffix(".env") ? "0600" : "0644"),
            owner: nil,
            group: nil
        )
    }
}
