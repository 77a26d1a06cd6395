import Testing

extension Trait where Self == RemovesOwnLabs {
    static var removesOwnLabs: Self { RemovesOwnLabs() }
}

/// Removes a suite's own labs when the suite ends. Their idle hosts would take CPU time from all later tests.
struct RemovesOwnLabs: SuiteTrait, TestTrait, TestScoping {
    let isRecursive = true

    func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? { test.isSuite ? self : nil }

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        try await function()
        try await Labs.shared.removeOwn()
    }
}
