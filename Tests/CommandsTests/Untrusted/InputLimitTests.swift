import ArgumentParser
import Hosts
import Planning
import TestSupport
import Testing

@testable import Commands

@Suite struct InputLimitTests {
    @Test(arguments: InputLimit.allCases)
    func `a file at the limit is read, and one more byte is refused`(limit: InputLimit) throws {
        let full = String(repeating: "a", count: limit.maximum)
        let files = try ScratchDirectory(["full": full, "over": full + "a"])
        let content: [UInt8]? = try limit.read(file: files["full"])
        #expect(content?.count == limit.maximum)
        #expect(throws: Failure.self) { try limit.read(file: files["over"]) }
        let missing: [UInt8]? = try limit.read(file: files["missing"])
        #expect(missing == nil)
    }

    @Test func `each command refuses an endless file with exit code 2`() async throws {
        let machine = try await OperatorMachine()
        try await machine.trivet("secret", "set", "a", "--from", "/dev/zero").expect(2, saying: "larger than 500 KiB")
        try await machine.trivet("operator", "key", "ann", "--ssh-key", "/dev/zero").expect(2, saying: "16 KiB")
        try await machine.trivet("routes", "--root", "/dev/zero").expect(2, saying: "larger than 2 MiB")
        try await machine.trivet("image", "build", ".", "--file", "/dev/zero").expect(2, saying: "larger than 2 MiB")
    }

    @Test func `too much standard input is refused with exit code 2`() async throws {
        let machine = try await OperatorMachine()
        let line = String(repeating: "a", count: 1 << 20)
        try await machine.trivet("secret", "set", "a", input: line).expect(2, saying: "larger than 500 KiB")
        try await machine.trivet("recover", "sftp:box@backup.example:/trivet", "--into", "new", input: line)
            .expect(2, saying: "larger than 4 KiB")
        try await machine.trivet("secret", "set", "a", input: "word\n").expect(0, saying: "a is set")
    }

    @Test(arguments: InputLimit.allCases)
    func `the help and the manual state each limit`(limit: InputLimit) throws {
        for command in Self.commands(with: limit) {
            let help: String = TrivetCommand.helpMessage(for: command, columns: HelpText.unbroken)
            #expect(help.contains(limit.amount))
        }
        let manual: String = try #require(HostFile.text("\(Project.root)/docs/reference/scripting.md"))
        #expect(manual.contains("| \(limit.amount) |"))
    }

    private static func commands(with limit: InputLimit) -> [any ParsableCommand.Type] {
        switch limit {
        case .secret: return [SecretCommand.Set.self]
        case .line: return [RecoverCommand.self, BackupSheetCommand.self]
        case .sshKey: return [OperatorCommand.Key.self, OperatorCommand.Add.self, OperatorCommand.Remove.self]
        case .certificates: return [RoutesCommand.self]
        case .dockerfile: return [ImageBuildCommand.self]
        case .estateFile: return [PlanCommand.self, LabUpCommand.self]
        }
    }
}
