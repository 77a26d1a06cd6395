import Hosts
import Planning

/// A test server on this machine. `Tests/Doubles/process` records its id, so that only this process is ever ended.
struct BackgroundProcess {
    private static let program = "\(UnderTest.project)/Tests/Doubles/process"
    let name: String

    func start(_ command: [String]) async throws {
        let silently = #"exec "$0" "$@" > /dev/null 2>&1"#
        try await Shell.check(Command("sh", ["-c", silently, Self.program, "start", name] + command))
    }

    func id() async throws -> String { try await Shell.check(Command(Self.program, ["id", name])).lines.joined() }

    func stop() async throws { try await Shell.check(Command(Self.program, ["stop", name])) }
}
