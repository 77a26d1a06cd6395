import Escaping
package import Planning

/// The owners of the upper directories of a folder, on one side of a move.
///
/// Many images give their data directory to a user of their own when they start. On the old server, the same numeric ID
/// belongs to nobody or to an unrelated account, so a move back must translate it.
package struct FolderOwners: Sendable {
    private var users: [String: UInt32] = [:]
    private var groups: [String: UInt32] = [:]

    /// Returns the command that lists the owners. It prints nothing for a folder that does not exist.
    package static func listing(_ path: String) -> Command {
        let script = #"find "$0/" -maxdepth 3 -type d -printf '%U %G /%P\n' 2> /dev/null | head -n 5000"#
        return Command("sh", ["-c", script, path], timeout: 3600)
    }

    /// Parses the output of ``listing(_:)``.
    package init(_ lines: [String]) {
        for line in lines {
            let words = line.splitBytes(at: " ", maxSplits: 2)
            guard words.count == 3, let user = UInt32(words[0]), let group = UInt32(words[1]) else { continue }
            users[words[2]] = user
            groups[words[2]] = group
        }
    }

    /// Returns the options for rsync that give files the owners that they have on the other side.
    package func rsyncOptions(restoring old: FolderOwners) -> [String] {
        Self.option("usermap", from: users, to: old.users) + Self.option("groupmap", from: groups, to: old.groups)
    }

    /// Translates only the IDs that the old folder does not have. Nothing is given to root, because that would raise
    /// the rights of a setuid file from a container.
    private static func option(_ name: String, from new: [String: UInt32], to old: [String: UInt32]) -> [String] {
        let known = Set(old.values)
        var formerIDs: [UInt32: UInt32] = [:]
        for (path, id) in new.sorted(by: { $0.key < $1.key }) where !known.contains(id) && formerIDs[id] == nil {
            if let former = old[path], former != 0 { formerIDs[id] = former }
        }
        let pairs: [String] = formerIDs.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value)" }
        return pairs.isEmpty ? [] : ["--\(name)=\(pairs.joined(separator: ","))"]
    }
}
