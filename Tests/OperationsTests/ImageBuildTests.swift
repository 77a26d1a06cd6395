import FoundationEssentials
import Planning
import Systems
import TestSupport
import Testing

@testable import Operations

@Suite struct `Building an image on a host` {
    private let estate = FakeEstate()
    private let pushed = CommandResult(status: 0, output: "\(ImageScript.pushing)\n1: digest: sha256:abc size: 942")

    private func build(_ programs: FakePrograms, on host: String? = nil) async throws -> PushedImage {
        let bench = try await Workbench(files: ["Dockerfile": "FROM scratch", "index.html": "hello"])
        return try await ImageBuild(
            bench.context(estate, programs: programs),
            directory: bench.directory.path,
            tag: "web:1",
            host: host
        ).run()
    }

    @Test func `the directory is sent without the estate's key and secrets, and the digest is returned`() async throws {
        let programs = FakePrograms(results: [pushed])
        let image = try await build(programs)
        #expect([image.image, image.digest, image.host] == ["registry.internal:5000/web:1", "sha256:abc", "a"])
        #expect(programs.input.contains("context/index.html"))
        #expect(!programs.input.contains("AGE-SECRET-KEY"))
        #expect(!programs.input.contains("secrets.yaml.age"))
    }

    @Test(arguments: 0...1, [FakeEstate.Trouble.answerIsLost, .death("a")])
    func `the next host builds when the first is lost during the preparation`(request: Int, trouble: FakeEstate.Trouble)
        async throws
    {
        estate.change { $0.numberedTroubles = [request: trouble] }
        #expect(try await build(FakePrograms(results: [pushed])).host == "b")
        #expect(estate.said.first == "a cannot be reached; trying the next host")
    }

    @Test func `a host that the operator has named is not replaced by another`() async {
        estate.change { $0.down = ["b"] }
        let programs = FakePrograms()
        let failure = await #expect(throws: Failure.self) { try await build(programs, on: "b") }
        #expect(failure?.host == "b")
        #expect(programs.commands.isEmpty)
    }

    @Test(arguments: [
        (255, "the connection was lost"), (ImageScript.Status.cutOff, "the connection was lost"),
        (ImageScript.Status.notBuilt, "the image could not be built"),
        (ImageScript.Status.notPushed, "the image could not be pushed"),
    ])
    func `a build that does not end well names the host and Docker's error`(status: Int32, what: String) async {
        let programs = FakePrograms(results: [CommandResult(status: status, output: "step 1\nERROR: it ended")])
        let failure = await #expect(throws: Failure.self) { try await build(programs) }
        #expect([failure?.what, failure?.host, failure?.words] == [what, "a", "ERROR: it ended"])
    }
}
