import AgentAPI
import Escaping
import FoundationEssentials
import Planning
import Systems

/// Copies an application's directories between the old server and the estate's volumes, in the move's direction.
struct MovedFiles: Sendable {
    let context: MoveContext
    var storage = "/srv/trivet"

    /// The timeout for work on all files. The old server can compute checksums for hours without sending anything,
    /// and SSH detects a lost server by itself.
    static let timeout: Double = 86_400

    private var folders: [MovePlan.Folder] { context.request.plan.folders }
    var target: MoveSide { context.request.target }

    /// Throws if the target lacks the space for the files that it does not have yet.
    func checkSpace() async throws {
        var missing = 0
        for folder in folders {
            let wanted = try await kilobytes(of: folder, on: target.other)
            let growth = try await wanted - kilobytes(of: folder, on: target)
            if target == .oldServer { try await context.requireSpace(kilobytes: growth, at: folder.path) }
            missing += growth
        }
        if target == .estate { try await context.requireSpace(kilobytes: missing + missing / 10, at: storage) }
    }

    /// Copies all files while the application runs, and then compares them by checksum.
    func copyAll() async throws {
        if target == .oldServer, !folders.isEmpty {
            context.say("the files that the copy replaces are kept in \(context.request.server):\(context.keptFiles)")
        }
        for folder in folders {
            let sparse = try await needsSparseOption(folder) ? "--sparse" : "--no-sparse"
            let owners = try await ownerOptions(for: folder)
            try await reserving(folder) {
                try await context.step("\(folder.volume): copied") { try await copy(folder, owners + [sparse]) }
                try await context.step("\(folder.volume): compared by checksums") {
                    try await copy(folder, owners + ["-c"])
                }
            }
        }
    }

    /// Copies the files that have changed while the application runs.
    ///
    /// - Parameter isTimed: whether to do all the work of the final pass, in order to measure it.
    func copyChanges(isTimed: Bool = false) async throws {
        for folder in folders {
            let owners = try await ownerOptions(for: folder)
            try await reserving(folder) {
                try await update(folder, owners)
                if isTimed { _ = try await changedFile(in: folder, owners) }
            }
        }
    }

    /// Copies the last changes of a stopped application, and flushes them to disk. It throws if a file still changes.
    func copyFinalChanges() async throws {
        for folder in folders {
            let owners = try await ownerOptions(for: folder)
            try await reserving(folder) {
                try await update(folder, owners)
                guard let file = try await changedFile(in: folder, owners) else { return }
                throw Failure(
                    .refused,
                    "\(folder.path)/\(file) is still changing",
                    next: "stop the process that writes to it, then \(MoveContext.again)"
                )
            }
        }
        guard !folders.isEmpty else { return }
        let paths: [String] = target == .estate ? [storage] : folders.map(\.path)
        try await context.check(
            Command("sync", ["-f"] + paths, timeout: Self.timeout),
            on: target,
            "flushing the files to disk failed"
        )
    }

    func path(of folder: MovePlan.Folder, on side: MoveSide) -> String {
        side == .estate ? "\(storage)/volumes/\(folder.volume)" : folder.path
    }

    func kilobytes(of folder: MovePlan.Folder, on side: MoveSide) async throws -> Int {
        let command = Command("du", ["-sxk", path(of: folder, on: side) + "/"], timeout: Self.timeout)
        return MoveContext.kilobytes(try await context.run(command, on: side).output.bytes(before: "\t")) ?? 0
    }

    private func needsSparseOption(_ folder: MovePlan.Folder) async throws -> Bool {
        guard target == .estate else { return true }
        let fileSystem = try await context.run(Command("findmnt", ["-no", "FSTYPE", "-T", storage]))
        guard fileSystem.output.containsBytes("fuse") else { return true }
        let proof = Command("sh", ["-c", SparseFiles.provesNoHoles, folder.path], timeout: Self.timeout)
        return try await !context.run(proof, on: .oldServer).succeeded
    }

    /// Returns the options with which a move back undoes a container's change of the files' owner.
    private func ownerOptions(for folder: MovePlan.Folder) async throws -> [String] {
        guard target == .oldServer else { return [] }
        let old = try await listOwners(of: folder, on: .oldServer)
        return try await listOwners(of: folder, on: .estate).rsyncOptions(restoring: old)
    }

    private func listOwners(of folder: MovePlan.Folder, on side: MoveSide) async throws -> FolderOwners {
        let place = path(of: folder, on: side)
        let what = "listing the owners of \(place) failed"
        return FolderOwners(try await context.check(FolderOwners.listing(place), on: side, what).lines)
    }

    /// Keeps containers away from a volume while `body` writes to it.
    private func reserving(_ folder: MovePlan.Folder, _ body: () async throws -> Void) async throws {
        guard target == .estate else {
            try await createKeptDirectory()
            return try await body()
        }
        let start = Int(Date.now.timeIntervalSince1970) - 1
        try await ask(VolumesAPI.beginFilling, about: folder)
        do {
            try await body()
            let arguments = ["-c", CopiedFiles.handOver, path(of: folder, on: .estate), "\(start)"]
            try await context.check(Command("sh", arguments, timeout: Self.timeout), "flushing \(folder.volume) failed")
        } catch {
            // If this request fails, the agent releases the volume by itself once no copy is running.
            try? await ask(VolumesAPI.endFilling, about: folder)
            throw error
        }
        try await ask(VolumesAPI.endFilling, about: folder)
    }

    private func ask(_ route: AgentRoute<VolumeRequest, VolumeReply>, about folder: MovePlan.Folder) async throws {
        let request = VolumeRequest(volume: folder.volume, who: context.request.operatorName)
        if let failure = try await context.hosts.ask(route, request, within: 150).failure { throw failure }
    }

    private func copy(_ folder: MovePlan.Folder, _ options: [String]) async throws {
        _ = try await rsync(folder, options + keepingOptions(for: folder))
    }

    /// Copies the changes since ``copyAll()``. The replaced files of a stopped database are only Trivet's own earlier
    /// copy, and too large to keep for every pass.
    private func update(_ folder: MovePlan.Folder, _ owners: [String]) async throws {
        let options: [String] = folder.isDatabase ? ["-c"] : keepingOptions(for: folder)
        _ = try await rsync(folder, owners + options)
    }

    /// Returns a file that differs between the sides. It skips attributes, which cost a request to Ceph for each file.
    private func changedFile(in folder: MovePlan.Folder, _ owners: [String]) async throws -> String? {
        let result = try await rsync(folder, owners + ["-nO", "--no-A", "--no-X", "--out-format=%n"])
        // A file that vanishes during the comparison is not listed, so the directory stands for it.
        return result.lines.first ?? (result.succeeded ? nil : "")
    }

    /// Runs rsync once. Files that vanish meanwhile are no error.
    private func rsync(_ folder: MovePlan.Folder, _ options: [String]) async throws -> CommandResult {
        let volume = path(of: folder, on: .estate)
        let remote = "old:\(folder.path)/"
        var arguments = ["-aHAXSs", "--numeric-ids", "--delete", "--modify-window=-1"] + options
        arguments += (folder.excluded ?? []).map { "--exclude=/\(Escape.glob($0))*" }
        arguments += ["-e", "ssh -F \(context.sshConfiguration)", "--rsync-path=\(context.sudo)rsync"]
        var command = Command("rsync", arguments + ["\(volume)/", remote])
        if target == .estate {
            // The agent keeps a reservation for as long as the volume is mounted somewhere.
            let mounting = ["-m", "sh", "-c", #"mount --bind "$0" "$0" && exec rsync "$@""#, volume]
            command = Command("unshare", mounting + arguments + [remote, "\(volume)/"])
        }
        command.timeout = Self.timeout
        let result = try await context.run(command)
        guard result.succeeded || result.status == VolumeTransfer.vanished else {
            throw Failure(
                .failed,
                "copying \(folder.path) to \(context.title(of: target)) failed",
                words: Failure.tail(result.errors),
                next: "fix the error, then \(MoveContext.again)"
            )
        }
        return result
    }
}

extension MoveContext {
    /// Parses a size from either side. It is capped, so that an untrusted number cannot overflow a sum.
    static func kilobytes(_ text: String) -> Int? { Int(text).map { min(max($0, 0), 1 << 44) } }

    /// Throws if a file system on the move's target has too little free space.
    func requireSpace(kilobytes needed: Int, at path: String) async throws {
        guard needed > 0 else { return }
        let side = request.target
        let table = try await check(Command("df", ["-Pk", path]), on: side, "reading the free space of \(path) failed")
        let field: String = table.lines.last?.splitBytes(at: " ").dropFirst(3).first ?? ""
        let free = Self.kilobytes(field) ?? 0
        guard free <= needed else { return }
        throw Failure(
            .refused,
            "\(path) has \(free / 1024) MB free, and \(request.app) needs \(needed / 1024) MB; nothing was copied",
            next: "add disks to \(title(of: side)), or delete files that are not needed"
        )
    }
}
