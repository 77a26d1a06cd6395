import FoundationEssentials
import Planning

/// Keeps the files that edits have replaced in a volume, so that a rollback can put them back. They are stored beside
/// the volume's records, where no application sees them.
struct EarlierFiles {
    /// The number of revisions that can be restored. A failed release uses up two.
    private static let limit = 30

    /// The directory of all volumes' earlier files.
    let directory: String
    let volume: String

    private var revisions: String { "\(directory)/\(volume)/revisions" }
    private var contents: String { "\(directory)/\(volume)/contents" }

    /// Remembers the record that the volume had at a revision, which it is about to leave.
    func remember(_ record: String, as revision: String?) throws {
        try HostFile.makeDirectory(directory, mode: 0o700)
        try HostFile.makeDirectory(revisions, mode: 0o700)
        try HostFile.write(path(of: revision), Array(record.utf8), mode: "0600", owner: nil, group: nil)
    }

    func record(of revision: String?) -> String? { HostFile.text(path(of: revision)) }

    /// Opens the directory that has each kept file under its digest.
    func open() throws -> OpenDirectory {
        try HostFile.makeDirectory(directory, mode: 0o700)
        try HostFile.makeDirectory(contents, mode: 0o700)
        guard let opened = try OpenDirectory.at(contents) else { throw Failure(.failed, "\(contents) has disappeared") }
        return opened
    }

    func has(_ file: ListedFile) -> Bool { file.kind != .file || HostFile.exists("\(contents)/\(file.content)") }

    /// Removes the oldest revisions, the files that were replaced before the remaining ones, and all files of volumes
    /// that no longer exist.
    func removeOldest(amongVolumesIn volumes: String) throws {
        let dated = try Self.dated(in: revisions).sorted { $0.time < $1.time }
        let oldest: Double = dated.suffix(Self.limit).first?.time ?? 0
        let expired = try dated.dropLast(Self.limit) + Self.dated(in: contents).filter { $0.time < oldest }
        for file in expired { try HostFile.remove(file.path) }
        for name in try FileSystem.names(in: directory) where !HostFile.exists("\(volumes)/\(name)") {
            try FileManager.default.removeItem(atPath: "\(directory)/\(name)")
        }
    }

    /// A revision comes from a service's label, so its digest names the file.
    private func path(of revision: String?) -> String { "\(revisions)/\(Digest.sha256(revision ?? "").prefix(32))" }

    private static func dated(in folder: String) throws -> [(path: String, time: Double)] {
        let paths: [String] = ((try? FileSystem.names(in: folder)) ?? []).map { "\(folder)/\($0)" }
        return paths.map { (path: $0, time: FileStamp($0)?.modified ?? 0) }
    }
}
