import Hosts
import Planning
import Testing

/// Runs the drills in `Tests/Release`. Those that compile Trivet need more time than `EndToEnd` allows.
@Suite(
    .serialized,
    .timeLimit(.minutes(150)),
    .inTime,
    .removesOwnLabs,
    .enabled(if: UnderTest.isWanted, "scripts/test --drills")
)
struct Installing {
    @Test func `the signed repository takes a clean Debian 12 to a page, and a crash there can be read`() async throws {
        try await drill("install", "repository", "bookworm")
    }

    @Test func `the signed repository takes a clean Debian 13 to a page, and a crash there can be read`() async throws {
        try await drill("install", "repository", "trixie")
    }

    @Test(.enabled(if: UnderTest.released != nil, "TRIVET_RELEASED names a directory with released programs"))
    func `APT upgrades the package of 323c537a, and apply upgrades its estate`() async throws {
        try await drill("install", "upgrade", "trixie")
    }

    @Test func `a build from a Git URL takes a clean Debian 12 without Swift to a page`() async throws {
        try await drill("install", "source", "bookworm")
    }

    @Test func `a build from a Git URL takes a clean Debian 13 without Swift to a page`() async throws {
        try await drill("install", "source", "trixie")
    }

    @Test func `an estate goes from Debian 12 to 13 with its rows and files, as the manual says`() async throws {
        try await drill("debian-13")
    }

    @Test func `release packages manage an emulated ARM server from x86, and an x86 server from ARM`() async throws {
        try await drill("arm-server")
    }

    private func drill(_ script: String, _ arguments: String...) async throws {
        try await Labs.shared.removeWeather()
        let command = Command(
            "\(UnderTest.project)/Tests/Release/\(script)",
            arguments,
            environment: ["TRIVET_BINARY": UnderTest.binary],
            timeout: 8700
        )
        let result = try await Shell.run(command)
        for line in result.lines where line.hasPrefix("drill: ") { print(line) }
        result.expect(0).says("drill: passed")
    }
}
