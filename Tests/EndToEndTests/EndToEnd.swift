import FoundationEssentials
import Testing

/// Tests of the shipped program on Debian hosts inside this machine. `schedule.txt` says when each of them runs.
///
/// The tests share a lab, so they run one at a time, in the order of these suites. Each test leaves the estate applied and all
/// hosts up, and expects nothing else from earlier tests.
@Suite(
    .serialized,
    .timeLimit(.minutes(20 * UnderTest.timeoutFactor)),
    .inTime,
    .removesOwnLabs,
    .checksExamples,
    .enabled(if: UnderTest.isWanted, "TRIVET_E2E=1 and TRIVET_BINARY; scripts/test sets them")
)
enum EndToEnd {
    @Suite struct Serving {}
    @Suite struct FromOutside {}
    @Suite struct Routing {}
    @Suite("a stranger in a container") struct Stranger {}
    @Suite struct WrongFiles {}
    @Suite struct Access {}
    @Suite struct Operating {}
    @Suite struct Drift {}
    @Suite struct Deploying {}
    @Suite struct AgentAlive {}
    @Suite struct WaysIn {}
    @Suite struct BrokenHosts {}
    @Suite struct Interruptions {}
    @Suite struct PowerAndCables {}
    @Suite struct Storage {}
    @Suite struct Registry {}
    @Suite struct StorageFailures {}
    @Suite struct Space {}
    @Suite struct VolumeCopy {}
    @Suite struct Database {}
    /// Late: by then the dashboards have numbers.
    @Suite struct Alerts {}
    @Suite struct Backups {}
    @Suite struct Updates {}
    @Suite struct Copies {}
    @Suite struct DayTwo {}
    @Suite struct Replacing {}
    @Suite struct Faults {}
    @Suite struct Documented {}
    @Suite struct OneHost {}
    @Suite struct MovingIn {}
    /// Comes last on the shared estate, which keeps PostgreSQL afterwards. That saves the time for removing it.
    @Suite struct WithPostgres {}
    /// Removes the shared labs. Suites that need several hosts of their own come after it, so that they have the CPU.
    @Suite struct Leaving {}
    @Suite struct DatabaseFailures {}
    @Suite struct Postgres {}
    @Suite struct PostgresVersions {}
    @Suite struct Workers {}
    @Suite struct Servers {}
    @Suite struct Growing {}
    @Suite struct FirstDay {}
    @Suite struct PlainServers {}
    @Suite struct OlderDebian {}
    @Suite struct Upgrading {}
}

extension Trait where Self == InTime {
    static var inTime: Self { InTime() }
}

/// Starts no test after the time that `scripts/test --within` has set.
struct InTime: SuiteTrait, TestTrait, TestScoping {
    let isRecursive = true

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        if let end = UnderTest.end, Date().timeIntervalSince1970 > end {
            print("left out: \(test.displayName ?? test.name)")
            try Test.cancel("the time is up")
        }
        try await function()
    }
}

/// What scripts/test says of the program under test.
enum UnderTest {
    static let environment = ProcessInfo.processInfo.environment
    /// The statically linked program, which is copied to the hosts.
    static let binary = environment["TRIVET_BINARY"] ?? ""
    static var isWanted: Bool { environment["TRIVET_E2E"] == "1" && !binary.isEmpty }
    /// Multiplies the tests' time limits and the timeouts of the shared estate. `Shell` reads the same variable.
    static let timeoutFactor: Int = Int(environment["TRIVET_TIMEOUT_FACTOR"] ?? "") ?? 1
    /// In seconds since 1970; nil where there is time for all.
    static var end: Double? { environment["TRIVET_E2E_END"].flatMap { Double($0) } }

    /// A directory with the programs of released versions.
    static let released = environment["TRIVET_RELEASED"]
    /// For work on the tests: a lab that is there is used as it is, and stays.
    static var keepsLabs: Bool { environment["TRIVET_E2E_KEEP"] == "1" }

    /// Whether the shared estate runs on files and WireGuard, instead of disks and a private network.
    static var isOnRentedHosts: Bool { environment["TRIVET_E2E_RENTED"] == "1" }

    /// The project's directory.
    static var project: String {
        URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
            .path
    }
}
