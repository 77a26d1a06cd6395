import Escaping
import FoundationEssentials
import Operations
import Planning

/// Finds and saves the files on a move's target that a copy would replace.
extension MovedFiles {
    /// The number of names that a message lists.
    static let listedNames = 5

    /// Returns the first few files on a side that have changed since a Unix time, or else any of its files.
    func files(of folder: MovePlan.Folder, on side: MoveSide, changedSince time: Double?) async throws -> [String] {
        let place = path(of: folder, on: side)
        let script = #"""
            [ ! -d "$0" ] || { cd "$0" && find . -ignore_readdir_race ! -type d "${@:2}" -printf '%P\n'; } | sed -n "1,$1p"
            """#
        // Unlike the modification time, the change time cannot be kept by the program that uploads a file.
        var conditions: [String] = time.map { ["-newerct", "@\($0)"] } ?? []
        // The old web server keeps writing its logs, and keeps renewing its certificates.
        let ignored = (folder.excluded ?? []).map { "./\(Escape.glob($0))*" } + ["*/.well-known/acme-challenge/*"]
        if side == .oldServer { conditions += ignored.flatMap { ["!", "-path", $0] } }
        let arguments = ["-o", "pipefail", "-c", script, place, "\(Self.listedNames + 1)"] + conditions
        let what = "listing the files of \(place) failed"
        return try await context.check(Command("bash", arguments, timeout: Self.timeout), on: side, what).lines
    }

    /// Copies the target's whole directory. In the estate, the copy is a volume.
    func saveTarget(of folder: MovePlan.Folder) async throws {
        let place = path(of: folder, on: target)
        let name = LocalTime.replaced(folder.volume, at: Date())
        let saved = target == .estate ? "\(storage)/volumes/\(name)" : "\(context.keptFiles)/\(name)"
        let parent = target == .estate ? storage : context.keptFiles
        if target == .oldServer { try await createKeptDirectory() }
        try await context.requireSpace(kilobytes: kilobytes(of: folder, on: target), at: parent)
        // The copy gets its name only when it is complete. A counter tells volumes with a long common prefix apart.
        let script = #"""
            rm -rf "$2"
            trap 'rm -rf "$2"' EXIT
            cp -aT --reflink=auto "$0/" "$2"
            sync -f "$2"
            saved=$1 number=1
            while [ -e "$saved" ]; do saved=$1_$((number += 1)); done
            mv -T "$2" "$saved"
            echo "${saved#"$1"}"
            """#
        let command = Command("sh", ["-ec", script, place, saved, "\(parent)/.saving"], timeout: Self.timeout)
        let what = "saving the files of \(place) failed, so they were not replaced"
        let suffix = try await context.check(command, on: target, what).lines.first ?? ""
        let title = target == .estate ? "the volume \(name)" : "\(context.request.server):\(saved)"
        context.say("the previous files of \(folder.volume) are kept in \(title)\(suffix)")
    }

    /// Creates the old server's directory for replaced files. Only root may enter it, because the files lose the
    /// protection of their former parent directories.
    func createKeptDirectory() async throws {
        let command = Command("install", ["-d", "-m", "700", context.keptFiles])
        try await context.check(command, on: .oldServer, "creating \(context.keptFiles) failed")
    }

    /// Returns the options for one pass of rsync to the old server. The pass changes no file until all have arrived,
    /// and moves the files that it replaces into a directory of its own.
    func keepingOptions(for folder: MovePlan.Folder) -> [String] {
        guard target == .oldServer else { return [] }
        let pass = String(UInt32.random(in: 0 ... .max), radix: 36)
        let directory = "\(context.keptFiles)/\(LocalTime.replaced(folder.volume, at: Date()))_pass_\(pass)"
        return ["--delay-updates", "--delete-delay", "--backup", "--backup-dir=\(directory)"]
    }
}
