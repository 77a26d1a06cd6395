import ArgumentParser
import Commands
import Foundation
import Testing

@testable import Estate

@Suite struct ConsoleCommandTests {
    @Test(arguments: [
        ["--port", "99999"], ["--port", "0"], ["--add", "Ann Lee"], ["--add", "ann.lee"], ["--remove", "-"],
        ["--people", "--add", "ann"], ["--add", "ann", "--remove", "bob"], ["--view"], ["--view", "--people"],
        ["--guest"], ["--add", "bob", "--guest", "--read-only"], ["--rotate-key", "--users"], ["--yes"],
        ["--stack", "site"], ["--users", "--stack", "site"], ["--add", "bob", "--guest", "--stack", "site"],
    ])
    func `invalid console options fail validation`(words: [String]) {
        let error = #expect(throws: (any Error).self) { try TrivetCommand.parseAsRoot(["console"] + words) }
        #expect(error.map { TrivetCommand.exitCode(for: $0) } == .validationFailure)
    }

    @Test(arguments: [
        [], ["--port", "65535"], ["--add", "ann-lee", "--view"], ["--remove", "bob"], ["--people"],
        ["--add", "eve", "--stack", "site", "--stack", "blog", "--read-only"],
    ])
    func `valid console options are accepted`(words: [String]) {
        #expect(throws: Never.self) { try TrivetCommand.parseAsRoot(["console"] + words) }
    }

    /// What `--experimental-dump-help` tells.
    private struct Help: Decodable { var command: Command }
    private struct Command: Decodable {
        struct Argument: Decodable {
            struct Name: Decodable { var name: String }
            var names: [Name]?
            var defaultValue: String?
        }
        var arguments: [Argument]?
        var subcommands: [Command]?

        var all: [Argument] { (arguments ?? []) + (subcommands ?? []).flatMap(\.all) }
    }

    @Test func `no command listens by default at a port that the engines of a host need`() throws {
        let hosts = (2...4).map { "  h\($0): { ssh: root@203.0.113.\($0), address: 10.0.0.\($0), disks: [/dev/vdb] }" }
        let text = """
            estate: weather-watch
            hosts:
            \(hosts.joined(separator: "\n"))
            network: { private: 10.0.0.0/24 }
            storage: { engine: ceph }
            database: { engine: galera }
            """
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: FileSource([:]), secretNames: nil)
        let estate = try #require(result.estate, "\(result.faults)")
        let help = try JSONDecoder().decode(Help.self, from: Data(TrivetCommand._dumpHelp().utf8))
        let ports = help.command.all.filter { $0.names?.contains { $0.name.hasSuffix("port") } == true }
            .compactMap { $0.defaultValue.flatMap { Int($0) } }
        #expect(!ports.isEmpty, "\(ports)")
        #expect(ports.allSatisfy { estate.engine(on: $0) == nil }, "\(ports)")
    }
}
