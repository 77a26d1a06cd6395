import Escaping
import Foundation
import Hosts
import Planning
import Systems
import TestSupport
import Testing

/// The scripts of a copy, between directories of this machine.
@Suite(.enabled(if: Place.canCopy, "needs root and rsync"), .patientTimeouts) struct VolumeTransferTests {
    enum Way: CaseIterable { case within, between }

    @Test(arguments: Way.allCases)
    func `files are copied with their metadata, and verification finds no difference`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        #expect(try await place.copy(way).status == 0)
        #expect(try place.text("volume/sub/page") == "hello")
        let seen = try await place.run("cd volume && stat -c '%a %u %Y %h' sub/page && readlink sub/link").lines
        #expect(seen == ["640 1234 1000000000 2", "page"])
        let check = try await place.copy(way, isCheck: true)
        #expect(check.status == 0)
        #expect(check.changes == 0)
        #expect(try await Shell.run(VolumeTransfer.tidy(place.volume)).status == 0)
        #expect(try await place.run("ls -A volume/").lines == ["kept", "sub"])
    }

    @Test(arguments: Way.allCases)
    func `a non-empty volume keeps the owner and mode of its root`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        _ = try await place.run("chown 33:33 volume/ && chmod 750 volume/")
        #expect(try await place.copy(way).status == 0)
        #expect(try await place.copy(way, isCheck: true).changes == 0)
        #expect(try await place.run("stat -c '%u:%g %a' volume/; cat volume/sub/page").output == "33:33 750\nhello")
        _ = try await place.run("rm -r source && mkdir source")
        #expect(try await place.copy(way).status == 0)
        #expect(try await place.run("stat -c '%u:%g %a' volume/").output == "33:33 750\n")
    }

    @Test(arguments: Way.allCases)
    func `a new volume takes the source's owner, mode and modification time`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        _ = try await place.run("chown 33:33 source && chmod 750 source && rm volume/kept && mkdir volume/.trivet-copy")
        #expect(try await place.copy(way, isNew: place.isNew()).status == 0)
        #expect(try await !place.isNew())
        #expect(try await Shell.run(VolumeTransfer.tidy(place.volume)).status == 0)
        #expect(try await place.run("stat -c '%u:%g %a %Y' volume/").output == "33:33 750 1000000000\n")
    }

    @Test(arguments: Way.allCases)
    func `verification copies a file that differs despite equal size and time`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        #expect(try await place.copy(way).status == 0)
        _ = try await place.run("printf jello > volume/sub/page; touch -d @1000000000 volume/sub/page")
        #expect(try await place.copy(way).changes == 0)
        #expect(try await place.copy(way, isCheck: true).changes > 0)
        #expect(try place.text("volume/sub/page") == "hello")
    }

    @Test(arguments: Way.allCases)
    func `a full volume stops the copy with the host's error message`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        let room = "head -c 9000000 /dev/urandom > source/big && mount -t tmpfs -o size=2M trivet-test \(place.name)"
        #expect(try await place.run(room).status == 0)
        let result = try await Shell.run(place.command(way))
        #expect(try await place.run("umount \(place.name)").status == 0)
        #expect(result.status == 11, "\(result)")
        #expect((result.output + result.errors).contains("No space left on device"), "\(result)")
    }

    @Test(arguments: Way.allCases) func `zeros take no room in a volume`(way: Way) async throws {
        #expect(try await kibibytesOfCopiedZeros(way, programs: [:]) == 0)
    }

    @Test(arguments: Way.allCases)
    func `ceph-fuse is spared the small writes of the sparse mode if the source has no holes`(way: Way) async throws {
        #expect(try await kibibytesOfCopiedZeros(way, programs: ["findmnt": "echo fuse.ceph-fuse"]) == 1024)
    }

    @Test(
        arguments: Way.allCases,
        ["echo ceph 1", "echo fuse.ceph-fuse 1", "echo ext4 1; echo ext4 1.5e-05", "exit 1"]
    )
    func `ceph-fuse gets the sparse mode if holes cannot be ruled out`(way: Way, find: String) async throws {
        let programs = ["findmnt": "echo fuse.ceph-fuse", "find": find]
        #expect(try await kibibytesOfCopiedZeros(way, programs: programs) == 0)
    }

    /// Copies 1 MiB of written zeros, which only the sparse mode turns into a hole.
    ///
    /// - Parameter programs: scripts that stand in for programs, by name.
    private func kibibytesOfCopiedZeros(_ way: Way, programs: [String: String]) async throws -> Int? {
        let place = try await Place()
        defer { place.remove() }
        #expect(try await place.run("head -c 1M /dev/zero > source/zeros && mkdir bin").status == 0)
        for (name, script) in programs {
            #expect(
                try await place.run("echo '#!/bin/sh\n\(script)' > bin/\(name) && chmod +x bin/\(name)").status == 0
            )
        }
        #expect(try await place.run("PATH=$PWD/bin:$PATH \(place.command(way, isNew: true))").status == 0)
        return try await place.run("du -k volume/zeros | cut -f 1").lines.first.flatMap { Int($0) }
    }

    @Test(arguments: Way.allCases) func `an exact copy deletes what only the volume has`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        try await Shell.check(place.command(way, isNew: true, isExact: true))
        #expect(try await place.run("ls volume/").lines == ["sub"])
    }

    @Test(arguments: Way.allCases) func `an exact copy from an empty mount point deletes nothing`(way: Way) async throws
    {
        let place = try await Place()
        defer { place.remove() }
        _ = try await place.run("rm -r source && mkdir -p source/lost+found")
        #expect(try await Shell.run(place.command(way, isNew: true, isExact: true)).status == VolumeTransfer.noFiles)
        #expect(try await place.run("ls volume/").lines == ["kept"])
    }

    @Test(arguments: Way.allCases) func `a copy that fails halfway has replaced and deleted nothing`(way: Way)
        async throws
    {
        let place = try await Place()
        defer { place.remove() }
        let files = """
            echo newer > source/a && head -c 9000000 /dev/urandom > source/big &&
            mount -t tmpfs -o size=2M trivet-test \(place.name) && echo old > volume/a && echo only > volume/b
            """
        #expect(try await place.run(files).status == 0)
        let result = try await Shell.run(place.command(way, isNew: true, isExact: true))
        let left = try await place.run("cat volume/a volume/b; umount \(place.name)")
        #expect(!result.succeeded)
        #expect(left.lines == ["old", "only"])
    }

    @Test(arguments: Way.allCases) func `entries whose type changes are kept until a copy has succeeded`(way: Way)
        async throws
    {
        let place = try await Place()
        defer { place.remove() }
        let files = """
            echo file > source/a && ln -s a source/b && head -c 9000000 /dev/urandom > source/big &&
            mount -t tmpfs -o size=2M trivet-test \(place.name) &&
            mkdir volume/a && echo inside > volume/a/page && echo plain > volume/b
            """
        #expect(try await place.run(files).status == 0)
        for _ in 1...2 {
            let result = try await Shell.run(place.command(way, isNew: true, isExact: true))
            #expect(!result.succeeded)
        }
        let kept = try await place.run(
            "mount -o remount,size=32M \(place.name); cd volume/.trivet-copy && cat replaced-*/a/page replaced-*/b"
        )
        let retry = try await Shell.run(place.command(way, isNew: true, isExact: true))
        _ = try await Shell.run(VolumeTransfer.tidy(place.volume))
        let left = try await place.run("ls -A volume/; cat volume/b; umount \(place.name)")
        #expect(kept.lines == ["inside", "plain"])
        #expect(retry.succeeded)
        #expect(left.lines == ["a", "b", "big", "sub", "file"])
    }

    @Test func `a source with an unreadable file is refused before anything is sent`() async throws {
        let place = try await Place()
        defer { place.remove() }
        let sender = VolumeTransfer.sender("\(place.root)/source", isCheck: false, isNew: false, asRoot: false)
        let result = try await Shell.run(
            Command("setpriv", ["--reuid=65534", "--regid=65534", "--clear-groups", "sh", "-c", sender])
        )
        #expect(result.errors.contains("is not readable, so nothing was copied"))
        #expect(result.status == 1 && result.output.isEmpty)
    }

    @Test(arguments: Way.allCases) func `a missing source has its own exit code`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        _ = try await place.run("rm -r source")
        #expect(try await place.copy(way).status == VolumeTransfer.noSource)
    }

    @Test(arguments: [
        "rsync --server -lHogDtpAXrSse.iLsfxCIvu . trivet-target/", "rsync --server -logDtpre.iLsfxCIvu . /etc/",
        "rsync --server -logDtpre.iLsfxCIvu --temp-dir /etc . trivet-target/", "rsync --server --daemon .",
        "rsync --server --delete -logDtpre.iLsfxCIvu . trivet-target/", "sh -c reboot",
    ])
    func `a source that asks for more than a copy is refused`(words: String) async throws {
        let place = try await Place()
        defer { place.remove() }
        let command = Command("sh", ["-c", VolumeTransfer.receiver(place.target)], input: words + "\n")
        let result = try await Shell.run(command)
        #expect(result.status == 1)
        #expect(result.errors.contains("which is not allowed"))
    }

    @Test(arguments: Way.allCases)
    func `a volume is not written to after its reservation has ended`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        try place.note(HeldVolumes(boot: "1"))
        #expect(try await place.copy(way).status == VolumeTransfer.tooLate)
        #expect(try await place.run("ls -A volume/").lines == ["kept"])
    }

    @Test func `an idle copy times out although its connection stays open`() async throws {
        let place = try await Place()
        defer { place.remove() }
        var target = place.target
        target.leaseSeconds = 1
        let words = "rsync --server -lHogDtpAXrSe.iLsfxCIvu --log-format=%i . trivet-target/"
        let receiver = Command("sh", ["-c", VolumeTransfer.receiver(target)])
        let result = try await place.run(
            """
            mkfifo in && { { echo \(Quote.shell(words)); exec sleep 50; } > in & holder=$!
            \(receiver) < in; status=$?; kill $holder; exit $status; }
            """
        )
        // rsync's word for a signal.
        #expect(result.status == 20)
        #expect(try await place.copy(.within).status == 0)
    }

    @Test(arguments: Way.allCases)
    func `unusual names, sparse files and extended attributes are copied`(way: Way) async throws {
        let place = try await Place()
        defer { place.remove() }
        let made = try await place.run(
            #"""
            cd source && touch -- '-rf' ' a  b ' "$(printf 'two\nlines')" "it's \"quoted\" \$HOME *" "$(printf 'latin\351')" \
              && mkfifo pipe && truncate -s 64M holes && mkdir empty \
              && python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("socket")' \
              && python3 -c 'import os; os.setxattr("-rf", "user.colour", b"red")'
            """#
        )
        #expect(made.status == 0, "\(made.errors)")
        #expect(try await place.copy(way).status == 0)
        #expect(try await place.copy(way, isCheck: true).changes == 0)
        let list = "find . -mindepth 1 -printf '%P %y %m %s\\0' | sort -z | tr '\\0' '|'"
        let sent = try await place.run("cd source && \(list)").output
        #expect(!sent.isEmpty)
        #expect(try await place.run("cd volume && rm -r kept .trivet-copy && \(list)").output == sent)
        // What is empty takes no room.
        #expect(try await place.run("du -k volume/holes").output.hasPrefix("0\t"))
        let colour = "import os; print(os.getxattr('volume/-rf', 'user.colour'))"
        #expect(try await place.run("python3 -c \"\(colour)\"").output == "b'red'\n")
    }
}

/// A source, a volume with a file of its own, and copies from the one to the other.
private struct Place {
    static let canCopy = geteuid() == 0 && FileManager.default.isExecutableFile(atPath: "/usr/bin/rsync")

    let root = "/tmp/trivet-copy-\(UUID().uuidString.prefix(8))"
    /// No other test's, which run at the same time; in scripts it is called `volume`.
    var name: String { root.replacing("/tmp/", with: "") }
    var volume: String { "\(root)/\(name)" }
    var target: CopyTarget {
        var target = CopyTarget(place: volume, isNew: false)
        target.token = UUID().uuidString
        target.held = "\(root)/held.json"
        return target
    }

    init() async throws {
        try FileManager.default.createDirectory(atPath: root, withIntermediateDirectories: true)
        let made = try await run(
            """
            mkdir -p source/sub \(name) && ln -s \(name) volume && touch volume/kept && cd source && printf hello > sub/page && ln sub/page sub/hard
            ln -s page sub/link && chown 1234 sub/page && chmod 640 sub/page
            touch -d @1000000000 sub/page sub . ../volume
            """
        )
        #expect(made.status == 0)
        var held = HeldVolumes(boot: "1")
        held.take(name, id: HeldVolumes.copy, at: .seconds(100))
        try note(held)
    }

    /// What the agent remembers.
    func note(_ held: HeldVolumes) throws {
        try JSONEncoder().encode(held).write(to: URL(filePath: target.held))
    }

    func remove() {
        try? FileManager.default.removeItem(atPath: root)
        try? FileManager.default.removeItem(atPath: "/run/trivet/copy-\(name).lock")
    }

    func run(_ script: String) async throws -> CommandResult {
        try await Shell.run(Command("sh", ["-c", "cd \(root) && \(script)"]))
    }

    func text(_ path: String) throws -> String { try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8) }

    func isNew() async throws -> Bool {
        try await Shell.check(VolumeTransfer.firstFile(in: volume)).output.isEmpty
    }

    func command(_ way: VolumeTransferTests.Way, isCheck: Bool = false, isNew: Bool = false, isExact: Bool = false)
        -> Command
    {
        let source = "\(root)/source"
        var target = target
        (target.isNew, target.isExact) = (isNew, isExact)
        return switch way {
        case .within:
            Command("sh", ["-c", VolumeTransfer.within(target, from: source, isCheck: isCheck)])
        case .between:
            VolumeTransfer.between(
                Command(
                    "sh",
                    [
                        "-c",
                        VolumeTransfer.sender(source, isCheck: isCheck, isNew: isNew, isExact: isExact, asRoot: true),
                    ]
                ),
                Command("sh", ["-c", VolumeTransfer.receiver(target)])
            )
        }
    }

    func copy(_ way: VolumeTransferTests.Way, isCheck: Bool = false, isNew: Bool = false) async throws
        -> (status: Int32, changes: Int)
    {
        let result = try await Shell.run(command(way, isCheck: isCheck, isNew: isNew))
        let lines = (result.output + "\n" + result.errors).split { $0 == "\n" || $0 == "\r" }
        return (result.status, lines.count { CopyChange.isChange(String($0)) == true })
    }
}
