/// Finishes an upload or download that `tar` has extracted as `item` in a private directory. It runs at the receiving
/// end. See docs/internals/files.md, "Uploads and downloads".
package struct ReceivedFiles: HostJob {
    package enum Event: Sendable, Codable {
        /// So many files have been checked, and are being written to the disk.
        case prepared(files: Int)
        /// So many files and new directories have been renamed into the destination.
        case moved(entries: Int)
        case leftOut(message: String)
    }

    package struct Reply: Sendable, Codable {
        package var files: Int = 0
        package var bytes: Int = 0
    }

    package static let name = "received-files"

    /// The path of the private directory.
    var scratch: String
    /// The destination's name in the directory that contains `scratch`, or `.` for that directory itself.
    var target: String
    /// Whether to move the files over an existing destination. Otherwise the caller renames `item`.
    var replaces: Bool
    var isUpload: Bool
    /// The owner of uploaded files as `UID` or `UID:GID`, or nil to use the owner of the destination.
    var owner: String?

    package init(scratch: String, target: String, replaces: Bool, isUpload: Bool, owner: String?) {
        self.scratch = scratch
        self.target = target
        self.replaces = replaces
        self.isUpload = isUpload
        self.owner = owner
    }

    package func run(in job: HostJobContext<Event>) async throws -> Reply {
        let request: ReceivedFiles = self
        let outcome: Result<Reply, any Error> = await blocking {
            Result<Reply, any Error> { try ReceivedTree(request, job: job).finish() }
        }
        return try outcome.get()
    }
}
