import Escaping

/// Provides the files of an estate, by paths relative to its directory. The caller supplies closures that do the actual
/// I/O.
package struct FileSource: Sendable {
    /// Reads a file, or returns nil if it does not exist.
    package var read: @Sendable (String) throws -> [UInt8]?

    package var isDirectory: @Sendable (String) -> Bool
    package var isExecutable: @Sendable (String) -> Bool = { _ in false }
    /// Returns the names in a directory, in any order.
    package var list: @Sendable (String) throws -> [String] = { _ in [] }
    /// Throws a ``FileRefusal`` for a file or directory that stacks are never allowed to read.
    package var check: @Sendable (String) throws -> Void = { _ in }
    /// Generates the files of the built-in stacks, reading the operator's files from the given source.
    package var generate: @Sendable (Estate, FileSource, KeyPositions) -> GeneratedFiles = { _, _, _ in
        GeneratedFiles()
    }
    /// Returns the text of this machine's table of time zones, or nil if their names should not be checked.
    package var timeZoneTable: @Sendable () -> String? = { nil }
    /// Returns the absolute path with symbolic links resolved, or nil if the path is not on disk.
    package var realPath: @Sendable (String) -> String? = { _ in nil }
    /// Hashes everything that a stack's build depends on. Returns nil if the caller does not need the image's name.
    package var fingerprint: @Sendable (ServiceBuild, _ stack: String) throws -> String? = { _, _ in nil }
    /// Returns the image that a service such as `site_web` last ran, if the estate has just been recovered.
    package var lastImage: @Sendable (String) -> String? = { _ in nil }

    package init(
        _ read: @escaping @Sendable (String) throws -> [UInt8]?,
        isDirectory: @escaping @Sendable (String) -> Bool = { _ in false }
    ) {
        self.read = read
        self.isDirectory = isDirectory
    }

    /// Creates a source from in-memory text files, keyed by path.
    package init(_ texts: [String: String]) { self.init(contents: texts.mapValues { Array($0.utf8) }) }

    package init(contents files: [String: [UInt8]]) {
        self.init({ files[$0] }) { path in path.isEmpty || files.keys.contains { $0.hasBytePrefix("\(path)/") } }
        list = { directory in files.keys.filter { Paths.directory(of: $0) == directory }.map { Paths.name(of: $0) } }
    }

    /// Returns a source in which the given in-memory files override this source's files.
    package func below(_ texts: [String: String]) -> FileSource { below(contents: texts.mapValues { Array($0.utf8) }) }

    package func below(contents files: [String: [UInt8]]) -> FileSource {
        let own = FileSource(contents: files)
        var both = self
        both.read = { try files[$0] ?? read($0) }
        both.isDirectory = { isDirectory($0) || own.isDirectory($0) }
        both.check = { if files[$0] == nil { try check($0) } }
        both.realPath = { files[$0] == nil ? realPath($0) : nil }
        return both
    }

    /// Whether a file exists. Also returns true if access is denied, so that the caller tries to read it and gets the
    /// real error.
    package func hasFile(_ path: String) -> Bool {
        do { return try read(path) != nil } catch { return true }
    }

    /// Reads a text file, or returns nil if it does not exist.
    package func text(_ path: String) throws -> String? { try read(path).map { try TextFile.decode($0, named: path) } }
}

/// An error that explains why an existing file cannot or must not be read.
package struct FileRefusal: Error, Equatable {
    package var problem: String
    package var remedy: String

    package init(_ problem: String, _ remedy: String) {
        self.problem = problem
        self.remedy = remedy
    }

    init(_ error: any Error, reading path: String) {
        self =
            error as? FileRefusal
            ?? FileRefusal("the file `\(path)` cannot be read: \(error)", "correct its permissions")
    }
}
