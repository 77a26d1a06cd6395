package import Estate
package import Planning

/// The directories on the operator's machine that Compose files mount, by their paths in the estate.
package protocol LocalDirectories: Sendable {
    func list(_ directory: String) async throws -> LocalDirectory
    /// If a recovery has brought back only a part of the directory, returns how the operator completes it.
    func completion(of directory: String) -> String?
    func gitFacts(about files: FileListing, in directory: String) async -> GitFacts
    /// Runs a script on a host, and pipes a tar archive of these paths to it. The empty path is the directory itself.
    ///
    /// - Parameter onBytes: receives the number of bytes that have arrived so far.
    func send(
        _ paths: [String],
        of directory: String,
        to script: String,
        on host: Host,
        onBytes: @escaping @Sendable (Int) -> Void
    ) async throws -> CommandResult
}

/// What Git knows about some paths of a mounted directory. It is empty if Git does not manage the directory.
package struct GitFacts: Sendable, Equatable {
    package var ignored: Set<String> = []
    /// The files that a commit of the current branch has deleted, or that the working tree lacks.
    package var deleted: Set<String> = []

    package init() {}
}

/// The content of a mounted directory.
package struct LocalDirectory: Sendable {
    package let files: FileListing
    package let digest: String
    /// The ID of the checkout that has the directory.
    package let checkout: String
    /// The ID of the directory's owner.
    package let user: Int
    /// The paths that the operator may not read. The empty path stands for the directory itself.
    package let unreadable: Set<String>
    /// The paths of Git's own directories, which are never copied.
    package var repositories: [String] = []

    package init(_ files: FileListing, checkout: String, user: Int = 0, unreadable: Set<String> = []) {
        self.files = files
        digest = ListedFile.digest(of: files)
        self.checkout = checkout
        self.user = user
        self.unreadable = unreadable
    }
}
