import Escaping
import Hosts
import Planning
import Systems

/// Copies one file or directory between the operator's machine and a volume, in either direction.
struct FileTransfer: Sendable {
    struct End: Sendable {
        /// An absolute path on the operator's machine, or `.` or `./PATH` in a volume.
        var path: String
        /// The volume's name, or nil for the operator's machine.
        var volume: String?
        var scripts = LiveCopy(volume: nil)
        /// Builds the command that runs a script at this end.
        var command: @Sendable (String) -> Command = { Command("sh", ["-c", $0]) }

        func text(_ path: String) -> String {
            guard let volume else { return path }
            return "\(volume):\(path.trimmingBytePrefix("./"))"
        }
    }

    struct Target: Sendable {
        var path: String
        var replaces: Bool
        /// Whether the path is a directory that exists, into which the source is merged.
        var isMerged = false
    }

    let programs: any Programs
    let dialogue: any Dialogue
    let source: End
    let destination: End
    /// The name of the copy if the destination is a directory, or nil to merge the source into that directory.
    let name: String?
    /// Whether the operator wrote the destination with a trailing slash.
    var needsDirectory = false
    var owner: String?

    /// Finds the path of the copy as `cp` does, and asks before anything there is replaced.
    func confirmTarget() async throws -> Target {
        let kind = try await kinds(of: [source.path], at: source)[0]
        try require(kind, of: source.text(source.path), among: [.file, .directory])
        var inner = destination.path
        if let name { inner += "/\(name)" }
        let above = Paths.directory(of: destination.path)
        let parent = above.isEmpty ? "." : above
        let found = try await kinds(of: [destination.path, inner, parent], at: destination)
        if needsDirectory { try require(found[0], of: destination.text(destination.path), among: [.directory]) }
        let isInside = found[0] == .directory
        let path = isInside ? inner : destination.path
        let existing = isInside ? found[1] : found[0]
        try require(existing, of: destination.text(path), among: [kind, .missing])
        try require(found[2], of: destination.text(parent), among: [.directory])
        let question = kind == .file ? "Replace it?" : "Copy into it, and replace files of the same name?"
        try dialogue.agree(
            "\(destination.text(path)) exists. \(question)",
            otherwise: "\(destination.text(path)) exists, so nothing was copied",
            unless: existing == .missing
        )
        return Target(path: path, replaces: existing != .missing, isMerged: existing == .directory)
    }

    /// Copies the files, and returns a summary for the operator.
    ///
    /// - Parameter program: the path of this version of Trivet at the destination.
    func copy(to target: Target, program: String) async throws -> String {
        let sender = source.command(source.scripts.pack(source.path))
        let receiver = try receiving(at: target, program: program)
        let pipeline = Command("sh", ["-c", #"eval "$1" | eval "$2""#, "trivet", "\(sender)", "\(receiver)"])
        let report = FileTransferReport()
        let status: Int32 = try await dialogue.withProgressLine("copying") { (ticker: ProgressTicker) in
            try await programs.follow(pipeline) { (line: String) in
                if let progress = report.read(line) { ticker.set(progress) }
            }
        }
        let result = report.finish()
        let route = "\(source.text(source.path)) to \(destination.text(target.path))"
        guard status == 0, let total = result.total else {
            throw Failure(
                .refused,
                "copying \(route) failed",
                words: result.messages.joined(separator: "\n"),
                next: "fix the error, then run the same command again"
            )
        }
        for message in result.messages { dialogue.say("warning: \(message)") }
        if result.hasChanged {
            dialogue.say("warning: files changed while they were read; for a consistent copy, stop their writer first")
        }
        return "copied \(route): \(total)"
    }

    private func receiving(at target: Target, program: String) throws -> Command {
        // A directory that is merged into may be a mount point, and a rename cannot cross one.
        let scratch: String = LiveCopy.scratch(in: target.isMerged ? target.path : Paths.directory(of: target.path))
        let request = ReceivedFiles(
            scratch: scratch,
            target: target.isMerged ? "." : Paths.name(of: target.path),
            replaces: target.replaces,
            isUpload: destination.volume != nil,
            owner: owner
        )
        let job: Command = try request.command(program: program)
        let script = destination.scripts.unpack(to: target.path, through: scratch, replaces: target.replaces, job: job)
        return destination.command(script)
    }

    private func kinds(of paths: [String], at end: End) async throws -> [LiveCopy.Kind] {
        let result = try await programs.run(end.command(end.scripts.kinds(of: paths)))
        let found = result.lines.compactMap { LiveCopy.Kind(rawValue: $0) }
        guard result.succeeded, found.count == paths.count else {
            let words = Failure.tail(result.output + result.errors)
            throw Failure(.refused, "reading \(end.text(end.path)) failed", words: words, next: "trivet status")
        }
        return found
    }

    private func require(_ kind: LiveCopy.Kind, of path: String, among allowed: [LiveCopy.Kind]) throws {
        guard !allowed.contains(kind) else { return }
        switch kind {
        case .missing:
            let remedy = "check the path; in a volume, it starts at the volume's top directory"
            throw Failure(.invalid, "\(path) does not exist", next: remedy)
        case .link:
            throw Failure(.invalid, "\(path) is a symbolic link, or leads through one", next: "use the real path")
        case .special:
            throw Failure(.invalid, "\(path) is a device, pipe or socket", next: "choose a file or directory")
        case .file: throw Failure(.invalid, "\(path) is a file, not a directory", next: "choose another destination")
        case .directory:
            throw Failure(.invalid, "\(path) is a directory, not a file", next: "choose another destination")
        }
    }
}
