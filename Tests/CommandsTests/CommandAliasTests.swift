import ArgumentParser
import Planning
import Testing

@testable import Commands

@Suite struct CommandAliasTests {
    private static func parse(_ line: String) throws -> any ParsableCommand {
        try TrivetCommand.parseAsRoot(CommandLineArguments.ordered(line.split(separator: " ").map(String.init)))
    }

    @Test(arguments: [
        ("update back site_web", "rollback"), ("update rollback site_web", "rollback"), ("backup tidy", "prune"),
        ("alerts ls", "list"), ("backup ls", "list"), ("image ls", "list"), ("secret ls", "list"),
        ("server ls", "list"), ("volume ls", "list"), ("secret rm a", "remove"), ("volume rm a", "remove"),
        ("server rm a", "delete"), ("volume inspect a", "show"), ("volume cp a --from b", "copy"),
    ])
    func `an alias selects the documented command`(line: String, name: String) throws {
        let command = try Self.parse(line)
        let selected = type(of: command)._commandName
        #expect(selected == name)
    }

    @Test(arguments: [
        "alerts silence a --for 2h --reason b", "alerts silence a --for 2h --because b", "move a --copy-only",
        "move a --warm", "console --users", "console --people", "console --add a --read-only", "console --add a --view",
    ])
    func `a renamed option accepts both names`(line: String) throws {
        _ = try Self.parse(line)
    }

    @Test func `the estate may be named before an alias`() {
        let ordered = CommandLineArguments.ordered(["--estate", "a.yaml", "update", "ls"])
        #expect(ordered == ["update", "list", "--estate", "a.yaml"])
    }

    @Test func `an alias is not reported as a misspelling`() {
        #expect(CommandLineArguments.misspelt(in: ["help", "update", "back"]) == nil)
    }

    @Test func `an alias without its parent suggests the whole command`() {
        #expect(CommandLineArguments.misspelt(in: ["tidy"])?.next == "did you mean `trivet backup prune`?")
    }
}
