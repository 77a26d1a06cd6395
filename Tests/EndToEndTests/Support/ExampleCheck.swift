import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

extension Trait where Self == ExampleCheck {
    static var checksExamples: Self { ExampleCheck() }
}

/// Fails a test unless every command and option that ``CommandExample`` assigns to it has ended with exit code 0.
struct ExampleCheck: SuiteTrait, TestTrait, TestScoping {
    let isRecursive = true

    /// The arguments of the commands that have succeeded in the current test.
    private static let successes = Mutex<[[String]]>([])

    static func record(_ arguments: [String], _ result: CommandResult) {
        if result.succeeded { successes.withLock { $0.append(arguments) } }
    }

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        Self.successes.withLock { $0 = [] }
        try await function()
        let examples = CommandExample.commands(of: test.displayName ?? test.name)
        guard !examples.isEmpty else { return }
        let catalogue = try CommandCatalogue(
            await Shell.check(Command(UnderTest.binary, ["--experimental-dump-help"])).output
        )
        let succeeded = Self.successes.withLock { $0 }.flatMap(catalogue.entries)
        let missing = Set(examples.flatMap(catalogue.entries)).subtracting(succeeded).sorted()
        #expect(missing.isEmpty, "CommandExample.swift expects these to succeed in this test")
    }
}
