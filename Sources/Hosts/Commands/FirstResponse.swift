package struct FirstResponse<Value: Sendable>: Sendable {
    package var answer: Value?
    package var problems: [any Error]
}

/// Sends the same query to several sources in parallel, and cancels the rest once one has responded.
///
/// - Returns: the first successful response, or every source's error if none succeeds.
package func firstResponse<Source: Sendable, Value: Sendable>(
    of sources: [Source],
    _ question: @escaping @Sendable (Source) async throws -> Value
) async -> FirstResponse<Value> {
    await withTaskGroup(of: Result<Value, any Error>.self) { group in
        for source in sources { group.addTask { await Result.of { try await question(source) } } }
        defer { group.cancelAll() }
        var problems: [any Error] = []
        for await result in group {
            do { return FirstResponse(answer: try result.get(), problems: []) } catch { problems.append(error) }
        }
        return FirstResponse(answer: nil, problems: problems)
    }
}
