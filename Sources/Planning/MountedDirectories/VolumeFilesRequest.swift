/// A request to `trivet volume-files`, which reads and edits the volumes of mounted directories on a host.
package enum VolumeFilesRequest: Codable, Sendable {
    package static let commandName = "volume-files"

    /// Asks for the ``VolumeCopyState`` of each of these volumes that exists.
    case states(volumes: [String])
    /// Asks for the listing of the files that Trivet last copied.
    case record(volume: String)
    /// Asks for the listing of these paths. A file is read only if it has one of its sizes.
    case inspect(volume: String, sizes: [String: [Int]])
    /// Asks for the listing of the volume's first files and links, without their content.
    case list(volume: String)
    /// Asks for the first files below `place` that differ from those of the volume `inner`, the record and `local`.
    case unmatched(volume: String, place: String, inner: String, local: FileListing)
    /// Creates these directories, unless they exist.
    case makeMountPoints(volume: String, places: [String])
    /// Gives a record to the staging directory, which is about to become the volume.
    case prepare(volume: String, record: FileListing, revision: String?)
    /// Makes the edits, with the content of the staging directory, and gives the volume the record.
    case edit(volume: String, edits: [FileEdit], record: FileListing, revision: String?)
    /// Returns volumes to earlier revisions, and asks for a sentence about each whose files are no longer kept.
    case revert(revisions: [String: String], isTrial: Bool)
}

/// A summary of what Trivet last copied into a volume.
package struct VolumeCopyState: Codable, Sendable, Equatable {
    /// The digest of the record's listing, or nil if the volume has none or the last copy was interrupted.
    package var listing: String?
    /// Whether the host has the record. A recovered estate has only its digest.
    package var hasRecord: Bool
    /// Identifies the last edit, as in `3-1f0c9a2e`. It is nil before the first.
    package var revision: String?
    /// The inode of the volume's directory. A restore changes it.
    package var inode: UInt64

    package init(listing: String?, hasRecord: Bool, revision: String?, inode: UInt64) {
        self.listing = listing
        self.hasRecord = hasRecord
        self.revision = revision
        self.inode = inode
    }
}

/// A change to one path of a volume.
package struct FileEdit: Codable, Sendable, Equatable {
    package var path: String
    /// The entry that the volume must still have, or nil if it must have none.
    package var old: ListedFile?
    package var new: ListedFile?
    /// The `uid[:gid]` of the new entry, or nil to take that of the old entry or of the directory.
    package var owner: String?

    package init(_ path: String, from old: ListedFile?, to new: ListedFile?) {
        self.path = path
        self.old = old
        self.new = new
    }

    package var changesOnlyMode: Bool {
        guard let old, let new else { return false }
        return old.hasContent(of: new)
    }

    /// Whether the edit needs a file in the staging directory.
    package var needsContent: Bool { new?.kind == .file && !changesOnlyMode }
}
