import Glibc
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import Operations

@Suite(.enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Copying files while a volume is in use` {
    private static let program: String = HostFile.parent(of: HostFile.followed("/proc/self/exe")) + "/trivet"
    private let files: ScratchDirectory

    init() throws {
        files = try ScratchDirectory([
            "volumes/v/d/a": "old", "volumes/v/d/kept": "", "here/d/a": "new", "here/d/b": "",
        ])
        try files.link("volumes/v/d/out", to: files["here"])
        try files.link("volumes/v/d/up", to: "../x")
        try files.link("volumes/v/d/near", to: "a")
    }

    private func volume(_ path: String) -> FileTransfer.End {
        FileTransfer.End(path: path, volume: "v", scripts: LiveCopy(volume: files["volumes/v"]))
    }

    private func local(_ path: String) -> FileTransfer.End { FileTransfer.End(path: files[path]) }

    private func transfer(_ source: FileTransfer.End, _ end: FileTransfer.End, agrees: Bool = false) -> FileTransfer {
        let person = FakeOperator(agrees: { agrees })
        return FileTransfer(programs: LocalPrograms(), dialogue: person, source: source, destination: end, name: "d")
    }

    private func shell(_ script: String) async throws -> [String] {
        try await Shell.check(Command("sh", ["-ec", "cd \(files.path); \(script)"])).lines
    }

    @Test func `a download leaves out the links that lead out of it`() async throws {
        let download = transfer(volume("./d"), local("it's mine"))
        let summary = try await download.copy(to: download.confirmTarget(), program: Self.program)
        #expect(summary.contains("2 files"))
        #expect(try await shell("ls -A it*") == ["a", "kept", "near"])
    }

    @Test func `an upload asks first, and keeps owners, modes and other files`() async throws {
        _ = try await shell("chown 33:33 volumes/v/d; chown 7:7 volumes/v/d/a; chmod 600 volumes/v/d/a")
        await #expect(throws: Failure.self) { try await transfer(local("here/d"), volume(".")).confirmTarget() }
        let upload = transfer(local("here/d"), volume("."), agrees: true)
        _ = try await upload.copy(to: upload.confirmTarget(), program: Self.program)
        let found = try await shell("cd volumes/v/d; stat -c %u:%a a b kept; cat a")
        #expect(found == ["7:600", "33:644", "0:644", "new"])
    }

    @Test func `a merge gives new subdirectories to their parent's owner, unless an owner is chosen`() async throws {
        _ = try await shell("chown 33:34 volumes/v/d; mkdir -p here/d/e/f; touch here/d/e/f/g; ln -s a here/d/l")
        var upload = transfer(local("here/d"), volume("."), agrees: true)
        let summary = try await upload.copy(to: upload.confirmTarget(), program: Self.program)
        #expect(summary.contains("3 files"))
        let owners = "cd volumes/v/d; stat -c %u:%g e e/f/g l"
        #expect(try await shell(owners) == ["33:34", "33:34", "33:34"])
        upload.owner = "7"
        _ = try await upload.copy(to: upload.confirmTarget(), program: Self.program)
        #expect(try await shell(owners) == ["33:34", "7:34", "7:34"])
    }

    @Test func `a directory at only one end stops a merge before any file is replaced`() async throws {
        _ = try await shell("mkdir here/d/kept")
        let upload = transfer(local("here/d"), volume("."), agrees: true)
        let target = try await upload.confirmTarget()
        await #expect(throws: Failure.self) { try await upload.copy(to: target, program: Self.program) }
        #expect(try await shell("ls -A volumes/v/d; cat volumes/v/d/a") == ["a", "kept", "near", "out", "up", "old"])
    }

    @Test func `large files and unusual names replace their old versions, and pipes are left out`() async throws {
        let names = #"for d in here/d volumes/v/d; do echo $d > "$d/$(printf 'x\377 \\y')"; done"#
        _ = try await shell("head -c 3000001 /dev/urandom > here/d/a; mkfifo here/d/pipe; \(names)")
        let upload = transfer(local("here/d"), volume("."), agrees: true)
        _ = try await upload.copy(to: upload.confirmTarget(), program: Self.program)
        #expect(try await shell("cmp here/d/a volumes/v/d/a; cat volumes/v/d/x*") == ["here/d"])
        #expect(!files.has("volumes/v/d/pipe"))
    }

    @Test func `one file replaces a file of another name, and keeps its mode`() async throws {
        _ = try await shell("chmod 640 volumes/v/d/kept")
        let upload = transfer(local("here/d/a"), volume("./d/kept"), agrees: true)
        _ = try await upload.copy(to: upload.confirmTarget(), program: Self.program)
        #expect(try await shell("stat -c %a volumes/v/d/kept; cat volumes/v/d/kept") == ["640", "new"])
    }

    @Test func `the report shows bytes while tar runs, and files afterwards`() {
        let report = FileTransferReport()
        #expect(report.read("tar: trivet-records:4") == "copying: 3 MiB")
        let event = HostJobMessage<ReceivedFiles>.event(.prepared(files: 120))
        #expect(report.read(event.line) == "writing to the disk: 120 files")
        #expect(report.finish().messages.isEmpty)
    }

    @Test func `a link or file that appears after the check stops the copy`() async throws {
        for path in ["./d/out/x", "./d/a"] {
            let upload = transfer(local("here/d/a"), volume(path))
            let target = FileTransfer.Target(path: path, replaces: false)
            await #expect(throws: Failure.self) { try await upload.copy(to: target, program: Self.program) }
        }
        #expect(try await shell("ls -A here; cat volumes/v/d/a") == ["d", "old"])
    }

    @Test(arguments: [true, false]) func `a stream that is cut off replaces no file`(isUpload: Bool) async throws {
        _ = try await shell("head -c 99999 /dev/urandom | tee here/d/b > volumes/v/d/kept")
        var source = isUpload ? local("here/d") : volume("./d")
        source.command = { Command("sh", ["-c", #"sh -c "$0" | head -c 51200"#, $0]) }
        let copy = transfer(source, isUpload ? volume(".") : local("here"), agrees: true)
        let target = try await copy.confirmTarget()
        #expect(target.replaces)
        await #expect(throws: Failure.self) { try await copy.copy(to: target, program: Self.program) }
        #expect(try await shell("cat here/d/a volumes/v/d/a; echo; ls -A here/d") == ["newold", "a", "b"])
    }

    @Test func `a stream that ends between two files leaves nothing behind`() async throws {
        var source = local("here/d")
        source.command = { Command("sh", ["-c", #"sh -c "$0" | head -c 10240"#, $0]) }
        let upload = transfer(source, volume("./fresh"))
        let target = try await upload.confirmTarget()
        await #expect(throws: Failure.self) { try await upload.copy(to: target, program: Self.program) }
        #expect(try await shell("ls -A volumes/v") == ["d"])
    }
}
