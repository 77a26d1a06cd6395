import FoundationEssentials
import Hosts
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Operations
@testable import Workspace

/// With a `docker` that says what it is asked for.
@Suite(.patientTimeouts) struct `What runs on a host while an image is built` {
    private static let image = "registry.internal:5000/site:1"

    /// - Parameter last: the line after which nobody wants the image any more; nil for one who waits.
    private func run(_ docker: String, upTo last: String? = nil, arguments: [String] = ["A=b c"]) async throws -> (
        status: Int32, lines: [String]
    ) {
        let values = try BuildArguments(arguments, environment: ["TOKEN": "it's secret"])
        let lines = Mutex<[String]>([])
        let status = Mutex<Int32>(-1)
        try await Folder.with { folder in
            try folder.write(
                "docker",
                "#!/bin/sh\necho \"$1 $(ls \"${DOCKER_CONFIG%/docker}\" | tr '\\n' ' ')\" >&2\n\(docker)\n"
            )
            try await Shell.check(Command("chmod", ["755", "\(folder.path)/docker"]))
            let archive = Archive(
                [
                    ArchiveEntry(name: "context", content: .directory, mode: 0o755),
                    ArchiveEntry(name: "recipe/Dockerfile", content: .bytes(Array("FROM scratch\n".utf8))),
                ] + values.entries
            )
            let build = ImageScript.Build(image: Self.image, file: "Dockerfile", options: values.options)
            let daemon = "builder_lock=\(folder.path)/lock; start_builder() { :; }; stop_builder() { :; }\n"
            let script = ImageScript.build(build, archive: archive.size, builder: ShellFile(Array(daemon.utf8)))
            let path = "PATH=\(folder.path):/usr/bin:/bin"
            let (wanted, end) = AsyncStream<Void>.makeStream()
            let isSent = OneTimeFlag()
            let ended = try await Shell.feed(Command("env", [path, "sh", "-c", script])) {
                if let piece = try? await archive.next() { return piece }
                if !isSent.isDone {
                    isSent.set()
                    return Array(ImageScript.mark.utf8)
                }
                for await _ in wanted {}
                return nil
            } onLine: { line in
                lines.withLock { $0.append(line) }
                if line == last { end.finish() }
            }
            status.withLock { $0 = ended }
        }
        return (status.withLock { $0 }, lines.withLock { $0 })
    }

    @Test func `it is built from what was sent, then pushed`() async throws {
        let all = try await run("[ $1 != build ] || { cat \"$9\"; printf '%s\\n' \"$7\"; } >&2")
        #expect(all.status == 0)
        #expect(
            all.lines == [
                "build context recipe ", "FROM scratch", "A=b c", ImageScript.pushing, "push context recipe ",
            ]
        )
    }

    @Test func `a build argument from the environment reaches Docker, and is in no command line`() async throws {
        let docker =
            #"[ $1 != build ] || { echo "$7 is $TOKEN"; cat /proc/$$/cmdline /proc/$PPID/cmdline | grep -ac 's secret'; } >&2"#
        let all = try await run(docker, arguments: ["TOKEN"])
        #expect(all.lines.dropFirst().prefix(2) == ["TOKEN is it's secret", "0"])
    }

    @Test(arguments: [("build", ImageScript.Status.notBuilt), ("push", ImageScript.Status.notPushed)])
    func `the exit code identifies the failed step`(step: String, status: Int32) async throws {
        #expect(try await run("[ $1 != \(step) ]").status == status)
    }

    @Test func `the build stops and cleans up when the caller disconnects`() async throws {
        let all = try await run("echo \"${DOCKER_CONFIG%/docker}\" >&2; echo begun >&2; exec sleep 600", upTo: "begun")
        #expect(all.status == ImageScript.Status.cutOff)
        let place = try #require(all.lines.dropFirst().first)
        #expect(place.hasPrefix("/var/tmp/trivet-image."))
        #expect(!HostFile.exists(place))
        #expect(!all.lines.contains(ImageScript.pushing))
    }
}
