/// Prints the progress messages of lab commands.
package struct LabOutput: Sendable {
    private let write: @Sendable (String) -> Void
    package init(_ write: @escaping @Sendable (String) -> Void) { self.write = write }

    package func say(_ line: String) { write(line) }

    /// Runs a slow step. It prints one line at the start, and another with the duration at the end.
    func step<Value>(_ what: String, _ body: () async throws -> Value) async throws -> Value {
        write("\(what) …")
        let start = ContinuousClock.now
        let value = try await body()
        write("\(what): \(Self.seconds(ContinuousClock.now - start)) s")
        return value
    }

    /// Formats a duration as seconds with one decimal place.
    static func seconds(_ duration: Duration) -> String {
        let tenths = duration.components.seconds * 10 + duration.components.attoseconds / 100_000_000_000_000_000
        return "\(tenths / 10).\(tenths % 10)"
    }
}
