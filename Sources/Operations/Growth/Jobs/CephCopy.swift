import DataStores
import Escaping
import FoundationEssentials
package import Hosts
import Planning
package import Platform
import Synchronization
import Systems

/// Makes one pass of the copy from a host's local volumes to CephFS. See docs/internals/growth.md, "The copy".
package struct CephCopy: HostJob {
    package static let name = "ceph-copy"
    /// Marks a CephFS whose files are only a copy. No other one is ever overwritten.
    static let mark = ".growing"

    private static let source = "\(Paths.directory(of: VolumesSystem.stagingPath))/from"
    private static let target = "\(Paths.directory(of: VolumesSystem.stagingPath))/to"
    private static let scratch = "/var/lib/trivet/growth.list"
    /// Lists what CephFS has after the last pass. It is absent while a pass may have left unwritten data.
    static let copied = "/var/lib/trivet/growth.copied"
    /// The status of rsync if it could not copy some files.
    private static let incomplete: Int32 = 23

    /// The volumes that other hosts copy.
    var foreignVolumes: [String]
    /// Whether no other host has files, so that everything else in CephFS is outdated.
    var isOnlySource: Bool
    var hasSparseFiles: Bool
    /// Whether the applications have stopped. The pass must then end without any difference.
    var isFinal: Bool

    package struct Reply: Sendable, Codable {
        /// The messages about files that were not copied, or nil if all were.
        var complaints: String?
    }

    package func run(in job: HostJobContext<LocalFiles.Size>) async throws -> Reply {
        guard Inode(StorageSwitch.aside) == nil, !StorageSwitch.hasCephMount else {
            throw Failure(.refused, "the local volumes have already been set aside", next: "trivet apply")
        }
        return try await job.whileAttended {
            try await withCleanup {
                try await Self.bind(VolumeConfig.root, to: Self.source, options: "ro")
                try await Self.bind(VolumesSystem.stagingPath, to: Self.target, options: "rw")
                return try await pass(job)
            } cleanup: {
                await Self.unbindAll()
                try? HostFile.remove(Self.scratch)
            }
        }
    }

    /// Containers can swap any directory for a link meanwhile, so the kernel must refuse to follow links.
    private static func bind(_ directory: String, to place: String, options: String) async throws {
        await unbind(place)
        try HostFile.makeDirectory(place)
        try await Shell.check(Command("mount", ["--bind", directory, place]))
        try await Shell.check(Command("mount", ["-o", "remount,bind,nosymfollow,\(options)", place]))
    }

    static func unbindAll() async {
        for place in [source, target] { await unbind(place) }
    }

    private static func unbind(_ place: String) async {
        guard Mount.mounted(at: place) != nil else { return }
        _ = try? await Shell.run(Command("umount", ["--lazy", "--no-canonicalize", place]))
    }

    private func pass(_ job: HostJobContext<LocalFiles.Size>) async throws -> Reply {
        let earlier: TreeListing = try await takeEarlierListing()
        let began: Double = Date().timeIntervalSince1970 - 1
        // A write to mapped memory changes a file's times only if its page is clean.
        if !isFinal { try await flush(VolumeConfig.root) }
        var listing: TreeListing = try await list(Self.source)
        let changes = listing.changes(since: earlier)
        let written: [TreeListing.Path] = changes.replaced + changes.rewritten
        var complaints: [String] = try await remove(changes.removed)
        // A program can keep a file's size and time, so those decide nothing.
        let comparison: String = earlier.isEmpty ? "--ignore-times" : "--checksum"
        complaints += try await rsync(changes.replaced, ["--hard-links", comparison], job)
        complaints += try await rsync(changes.rewritten, ["--ignore-times", "--inplace", "--no-whole-file"], job)
        try await flush(Self.target)
        var differing: [TreeListing.Path] = listing.differences(from: try await listCopies(of: written), among: written)
        if isFinal {
            let later = try await list(Self.source).changes(since: listing)
            for paths in [later.removed, later.replaced, later.rewritten] { differing += paths }
        }
        listing.doubt(differing + listing.paths(changedSince: began))
        if !complaints.isEmpty { listing.doubt(written + changes.removed) }
        try HostFile.write(Self.copied, listing.bytes, mode: "0600")
        if isFinal { complaints += differing.map { "\(String(decoding: $0, as: UTF8.self)) differs from its copy" } }
        return Reply(complaints: complaints.isEmpty ? nil : complaints.prefix(12).joined(separator: "\n"))
    }

    /// Returns what CephFS has, and deletes the record of it.
    private func takeEarlierListing() async throws -> TreeListing {
        let stored: [UInt8]? = HostFile.read(Self.copied)
        try HostFile.remove(Self.copied)
        try await Shell.check(Command("sync", [Paths.directory(of: Self.copied)]))
        guard try !claimTarget() else { return TreeListing() }
        guard let stored else {
            var found: TreeListing = try await list(Self.target)
            if !isOnlySource { found.filter { $0.starts(with: "volumes/".utf8) } }
            found.doubt(found.paths)
            return found
        }
        var listing = TreeListing(stored)
        listing.filter(isOwn)
        return listing
    }

    private func isOwn(_ path: TreeListing.Path) -> Bool {
        guard path.starts(with: "volumes/".utf8) else { return !path.elementsEqual(Self.mark.utf8) }
        let volume = path.dropFirst("volumes/".utf8.count).prefix { $0 != UInt8(ascii: "/") }
        return !foreignVolumes.contains { volume.elementsEqual($0.utf8) }
    }

    /// A listing that misses files would delete their copies, so an error ends the last pass.
    private func list(_ tree: String) async throws -> TreeListing {
        let options = [
            "-ignore_readdir_race", "-mindepth", "1", "-fprintf", Self.scratch, TreeListing.format + "%P\\0",
        ]
        let result = try await Shell.run(Command("find", [tree] + options).whileProgressing)
        guard let bytes = HostFile.read(Self.scratch), result.succeeded || (!isFinal && tree == Self.source) else {
            throw Failure(
                .failed,
                "listing the volumes failed",
                words: Failure.tail(result.errors),
                next: "trivet apply"
            )
        }
        var listing = TreeListing(bytes)
        listing.filter(isOwn)
        return listing
    }

    private func listCopies(of paths: [TreeListing.Path]) async throws -> TreeListing {
        guard !paths.isEmpty else { return TreeListing() }
        let output = "\(Self.scratch).copies"
        defer { try? HostFile.remove(output) }
        let options = [
            "-files0-from", try store(paths), "-maxdepth", "0", "-fprintf", output, TreeListing.format + "%p\\0",
        ]
        _ = try await Shell.run(Command("env", ["--chdir", Self.target, "find"] + options).whileProgressing)
        return TreeListing(HostFile.read(output) ?? [])
    }

    private func remove(_ paths: [TreeListing.Path]) async throws -> [String] {
        guard !paths.isEmpty else { return [] }
        let removal = ["--chdir", Self.target, "xargs", "--null", "--arg-file", try store(paths), "rm", "-rf", "--"]
        let result = try await Shell.run(Command("env", removal).whileProgressing)
        return result.succeeded ? [] : [Failure.tail(result.errors)]
    }

    /// Returns the name of a file that lists the paths.
    private func store(_ paths: [TreeListing.Path]) throws -> String {
        try HostFile.write(Self.scratch, Array(paths.joined(separator: [0])) + [0], mode: "0600")
        return Self.scratch
    }

    /// Returns whether CephFS has no files yet.
    private func claimTarget() throws -> Bool {
        guard StorageSwitch.isCeph(Mount.mounted(at: Self.target)) else {
            throw Failure(.failed, "CephFS is not mounted at \(VolumesSystem.stagingPath)", next: "trivet apply")
        }
        let names: [String] = try FileSystem.names(in: Self.target)
        guard !names.contains(Self.mark) else { return names.count == 1 }
        guard names.isEmpty else {
            throw Failure(
                .refused,
                "CephFS already has files, which the local volumes would overwrite",
                words: names.joined(separator: "\n"),
                next: "move them out of \(VolumesSystem.stagingPath) on the host, then run `trivet apply` again"
            )
        }
        try HostFile.write("\(Self.target)/\(Self.mark)", [])
        return true
    }

    /// Copies exactly these entries, and returns the messages about those that failed.
    private func rsync(_ paths: [TreeListing.Path], _ own: [String], _ job: HostJobContext<LocalFiles.Size>)
        async throws -> [String]
    {
        guard !paths.isEmpty else { return [] }
        var options: [String] = ["-aAX", "--numeric-ids", "--modify-window=-1", "--no-human-readable", "--outbuf=L"]
        options += [
            "--info=progress2", "--files-from=\(try store(paths))", "--from0", "--force", "--ignore-missing-args",
        ]
        options += own
        if hasSparseFiles { options.append("--sparse") }
        let messages = Mutex<[String]>([])
        let reported = Mutex(ContinuousClock.now)
        let finished = Mutex<Int>(0)
        let status = try await Shell.follow(Command("rsync", options + ["\(Self.source)/", "\(Self.target)/"])) {
            line in
            let parts = CopyProgress.parts(of: line)
            // In the middle of a file, rsync does not say how many it has finished.
            let files: Int = finished.withLock { count in
                count = max(count, parts.progress?.files ?? 0)
                return count
            }
            if let progress = parts.progress, reported.withLock({ $0.duration(to: .now) }) > .milliseconds(500) {
                reported.withLock { $0 = .now }
                job.report(LocalFiles.Size(bytes: progress.bytes, files: files))
            }
            guard let text = parts.rest, !text.isEmpty else { return }
            messages.withLock { if $0.count < 11 { $0.append(text) } }
        }
        // The comparison finds the files that have vanished.
        guard status != 0, status != VolumeTransfer.vanished else { return [] }
        let words: [String] = messages.withLock { $0 } + ["rsync ended with status \(status)"]
        guard status != Self.incomplete else { return words }
        throw Failure(
            .failed,
            "copying the volumes to Ceph failed",
            words: words.joined(separator: "\n"),
            next: "trivet apply"
        )
    }

    private func flush(_ directory: String) async throws {
        try await Shell.check(Command("sync", ["--file-system", directory], timeout: 3600))
    }
}
