import Escaping
import Hosts
import Planning
import Systems

/// The files of one host path or local volume, and their labelled copies. A copy must be on the same file system, so it
/// is inside a place that is a mount point, and beside any other.
struct HostPlace: Sendable {
    /// The directory in which a mount point holds its own copies.
    static let innerCopies = ".trivet-copies"

    /// An absolute path without links.
    let path: String
    let isMountPoint: Bool
    /// Names something that a swap would carry away with the replaced files.
    let obstacle: String?
    private let records: String

    init(_ path: String, records: String, repository: String?) throws {
        guard let table = HostFile.text("/proc/self/mountinfo") else { throw JobFailure("/proc is not mounted") }
        let mounts: [String] = table.splitBytes(at: "\n").compactMap { $0.splitBytes(at: " ").dropFirst(4).first }
        let octal: [(String, String)] = [("\\", "134"), (" ", "040"), ("\t", "011"), ("\n", "012")]
        let listed: String = octal.reduce(path) { $0.replacingBytes($1.0, with: "\\\($1.1)") }
        self.path = path
        self.records = records
        isMountPoint = FileSystem.isDirectory(path) && mounts.contains { $0.utf8.elementsEqual(listed.utf8) }
        if let repository, Paths.isWithin(repository, path) {
            obstacle = "the backup repository \(repository) is inside \(path): move it elsewhere"
        } else {
            let inside: String? = mounts.first { $0.hasBytePrefix("\(listed)/") }
            obstacle = inside.map { "\($0) is a mount point inside it: unmount it first" }
        }
        if isMountPoint { try Self.refuseLink("\(path)/\(Self.innerCopies)") }
    }

    /// The directory that contains the place's files and their copies.
    var base: String { isMountPoint ? path : Paths.directory(of: path) }

    func copy(_ label: String) -> String {
        isMountPoint ? "\(path)/\(Self.innerCopies)/\(label)" : "\(path)\(HostData.copyInfix)\(label)"
    }

    func labels() -> [String] {
        let directory: String = Paths.directory(of: copy("any"))
        let names: [String] = (try? FileSystem.names(in: directory)) ?? []
        return names.map { Paths.join(directory, $0) }.filter { $0.hasBytePrefix(copy("")) }.map {
            $0.trimmingBytePrefix(copy(""))
        }
    }

    func hasFiles() async throws -> Bool {
        guard FileSystem.isDirectory(path) else { return (Inode(path)?.size ?? 0) > 0 }
        return try await !Shell.check(Self.entries(of: path, ["-print", "-quit"])).output.isEmpty
    }

    /// Whether the place has been restored, alone or as a part of another.
    var wasRestored: Bool {
        let names: [String] = Paths.components(of: path)
        return names.indices.contains {
            HostFile.exists(record("restored", of: "/" + names[...$0].joined(separator: "/")))
        }
    }

    var hasUnfinishedSwap: Bool { HostFile.exists(record("swap", of: path)) }

    private func record(_ kind: String, of path: String) -> String {
        "\(records)/\(Digest.sha256(path).prefix(32)).\(kind)"
    }

    private static func refuseLink(_ path: String) throws {
        if Inode(path)?.kind == .link { throw JobFailure("\(path) is a symbolic link") }
    }

    /// Applies an action of `find` to the entries that are data.
    private static func entries(of directory: String, _ action: [String]) -> Command {
        let selection = ["-mindepth", "1", "-maxdepth", "1", "!", "-name", innerCopies, "!", "-name", "lost+found"]
        return Command("find", [directory] + selection + action, timeout: 600).whileProgressing
    }
}

extension HostPlace {
    /// Puts the copy `other` in place, and keeps the current files as the copy `aside`. It first finishes a swap that
    /// was interrupted.
    ///
    /// - Returns: the path of the replaced files, if there were any.
    func swap(in other: String, keeping aside: String) async throws -> String? {
        if let obstacle { throw JobFailure(obstacle) }
        if hasUnfinishedSwap {
            let noted: [String] = (HostFile.text(record("swap", of: path)) ?? "").splitBytes(atAnyOf: " \n")
            guard noted.count == 3 else { throw JobFailure("\(record("swap", of: path)) cannot be read") }
            try await swapEntries(in: noted[0], keeping: noted[1], isEmptied: noted[2] != "out")
            if noted[0] == other { return copy(noted[1]) }
        }
        guard let kind = Inode(copy(other))?.kind, kind != .link else {
            throw JobFailure("\(copy(other)) does not exist")
        }
        guard Inode(copy(aside)) == nil else { throw JobFailure("\(copy(aside)) already exists") }
        if isMountPoint {
            guard kind == .directory else { throw JobFailure("\(copy(other)) is not a directory") }
            try await note("\(other) \(aside) out")
            try await swapEntries(in: other, keeping: aside, isEmptied: false)
        } else {
            try await Renames.exchange(path, for: copy(other), keeping: copy(aside))
            try HostFile.write(record("restored", of: path), [], owner: nil, group: nil)
        }
        return Inode(copy(aside)) == nil ? nil : copy(aside)
    }

    /// A mount point cannot be renamed, so its entries move out, and then those of the copy move in.
    private func swapEntries(in other: String, keeping aside: String, isEmptied: Bool) async throws {
        try [copy(other), copy(aside)].forEach(Self.refuseLink)
        if !isEmptied {
            try HostFile.makeDirectory(copy(aside))
            try await moveEntries(of: path, to: copy(aside))
            try await note("\(other) \(aside) in")
        }
        try await moveEntries(of: copy(other), to: path)
        try HostFile.write(record("restored", of: path), [], owner: nil, group: nil)
        try HostFile.remove(record("swap", of: path))
        try await Shell.check(Command("sync", [records]))
        _ = try? await Shell.run(Command("rmdir", ["\(copy(other))/lost+found", copy(other)]))
    }

    /// The target also gets the origin's owner and mode. All of it is on the disk afterwards.
    private func moveEntries(of origin: String, to target: String) async throws {
        for tool in ["chown", "chmod"] { try await Shell.check(Command(tool, ["--reference=\(origin)", target])) }
        try await Shell.check(Self.entries(of: origin, ["-exec", "mv", "-t", target, "{}", "+"]))
        try await Renames.flush(path)
    }

    private func note(_ phase: String) async throws {
        try HostFile.write(record("swap", of: path), Array("\(phase)\n".utf8), owner: nil, group: nil)
        try await Shell.check(Command("sync", [records]))
    }
}
