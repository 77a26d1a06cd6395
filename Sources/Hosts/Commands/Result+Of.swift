extension Result where Failure == any Error {
    /// Runs an async closure and captures its value or its error.
    package static func of(_ body: () async throws -> Success) async -> Self {
        do {
            return .success(try await body())
        } catch {
            return .failure(error)
        }
    }
}
