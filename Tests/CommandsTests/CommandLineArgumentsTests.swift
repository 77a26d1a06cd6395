import Planning
import Testing

@testable import Commands

@Suite struct CommandLineArgumentsTests {
    @Test(arguments: [
        (
            ["--estate", "a.yaml", "db", "status", "--format", "json"],
            ["db", "status", "--estate", "a.yaml", "--format", "json"]
        ),
        (["--estate=a.yaml", "status"], ["status", "--estate=a.yaml"]),
        (["volume", "--estate", "a.yaml", "show", "b"], ["volume", "show", "--estate", "a.yaml", "b"]),
        (["exec", "site_web", "--", "ls", "--estate", "x"], ["exec", "site_web", "--", "ls", "--estate", "x"]),
        (["--estate", "a.yaml", "--help"], ["--help"]),
    ])
    func `the estate may be named before the command`(typed: [String], read: [String]) {
        #expect(CommandLineArguments.ordered(typed) == read)
    }

    @Test(arguments: [
        (["statsu"], "did you mean `trivet status`?"),
        (["plann", "--full"], "did you mean `trivet plan`?"),
        (["volume", "lsit"], "did you mean `trivet volume list`?"),
        (["help", "statsu"], "did you mean `trivet status`?"),
        (["dump", "forum"], "did you mean `trivet db dump` or `trivet backup dump`?"),
        (["restart", "site_web"], "did you mean `trivet service restart` or `trivet db restart`?"),
        (["ssh", "kestrel"], "did you mean `trivet host shell`?"),
        (["upgrade"], "did you mean `trivet update` or `trivet host upgrade`?"),
        (["down"], "did you mean `trivet service pause`?"),
        (["pull", "site"], "did you mean `trivet update apply`?"),
        (["agnet"], "`trivet --help` lists them all"),
        (
            ["wiki", "logs"],
            "the name of a stack follows the command, as in `trivet ps wiki`, `trivet logs wiki`, `trivet deploy wiki`"
        ),
        (["kubernetes"], "`trivet --help` lists them all"),
    ])
    func `a misspelt command gets a suggestion`(typed: [String], next: String) {
        #expect(CommandLineArguments.misspelt(in: typed) { ["wiki"] }?.next == next)
    }

    @Test(arguments: [["status", "--formt"], ["logs", "site_web"], ["alerts"], ["--version"]])
    func `a valid command is not reported as misspelt`(typed: [String]) {
        #expect(CommandLineArguments.misspelt(in: typed) == nil)
    }

    @Test(
        arguments: [("yes", true), (" YES ", true), ("no", false), ("n", false), ("y", nil), ("", nil)]
            as [(String, Bool?)]
    )
    func `only the full word yes confirms, and an unclear answer is neither yes nor no`(answer: String, isYes: Bool?) {
        #expect(Terminal.isYes(answer) == isYes)
    }
}
