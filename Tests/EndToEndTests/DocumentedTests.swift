import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

/// Runs the examples of ``CommandExample`` that no test of a feature runs.
extension EndToEnd.Documented {
    @Test func `the examples for the estate and its reports succeed`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.becomesWell(within: .seconds(60))
        try await lab.restoring {
            let compose = """
                services:
                  app: { image: '\(TestLab.images)/weather/almanac:${TAG}' }
                  db: { image: mariadb, environment: [MYSQL_DATABASE=tried, MYSQL_USER=tried, MYSQL_PASSWORD=example] }
                """
            try lab.write("../tried.yaml", compose)
            try await runExamples(on: lab)
            #expect(try lab.read("trivet.yaml").contains("tried"))
        }
    }

    @Test func `the examples for services succeed`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await runExamples(on: lab)
            #expect(try await lab.places(of: "almanac_app") == ["merlin"])
        }
    }

    @Test func `the examples for images succeed`() async throws {
        let lab = try await Labs.shared.weather()
        let tools = "\(lab.directory)/../tools"
        // A host's Docker stands in for one on the operator's machine.
        let docker = lab.command(["lab", "shell", "--name", lab.name, "merlin", "--", "docker"])
        try HostFile.write("\(tools)/docker", Array("#!/bin/sh\nexec \(docker) \"$@\"\n".utf8))
        try await Shell.check(Command("chmod", ["+x", "\(tools)/docker"]))
        try lab.write(
            "../tools/Other",
            "FROM scratch AS first\nARG NAME\nCOPY docker /$NAME\nFROM scratch\nCOPY missing /\n"
        )
        try await lab.on("merlin", "tar -C /etc -c hostname | docker import - own").expect(0)
        try await runExamples(on: lab, environment: ["PATH": "\(tools):\(UnderTest.environment["PATH"] ?? "")"])
        try await lab.trivet("image", "list").says("built", "pushed")
    }

    @Test func `the examples for volumes succeed`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.on("kestrel", "docker volume create -d trivet first && docker volume create -d trivet second")
            .expect(0)
        try await runExamples(on: lab)
        try await lab.on("merlin", "test -s /srv/trivet/volumes/first/site.yaml").expect(0)
    }

    @Test func `the examples for databases succeed`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.say("CREATE USER tried", on: "kestrel")
        try await runExamples(on: lab)
        #expect(try await lab.ask("SELECT COUNT(*) FROM mysql.user WHERE user = 'tried'", on: "merlin") == "0")
    }

    @Test func `the examples that restart every host and every database server succeed`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring { try await runExamples(on: lab) }
    }

    @Test func `the examples for labs succeed`() async throws {
        try await Labs.down("test-examples")
        try await runExamples(on: TestLab(name: "test-examples", hosts: []))
        #expect(!FileManager.default.fileExists(atPath: "/var/lib/trivet/lab/test-examples"))
    }

    /// Runs the current test's examples in order. `LAB` in an argument stands for the lab's directory.
    private func runExamples(on lab: TestLab, environment: [String: String] = [:]) async throws {
        let commands = CommandExample.commands(of: Test.current?.displayName ?? "")
        try #require(!commands.isEmpty)
        for command in commands {
            let arguments = command.map { $0.replacing("LAB", with: "/var/lib/trivet/lab/\(lab.name)") }
            let result = try await lab.run(arguments, input: "", environment: environment, timeout: 900)
            #expect(result.status == 0, "trivet \(arguments.joined(separator: " "))\n\(result.words.suffix(2000))")
        }
    }
}
