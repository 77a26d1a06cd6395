import FoundationEssentials
import Testing

/// The whole way, on real Debian hosts inside this machine, by the binary that is shipped.
///
/// One lab at a time is under test, so everything runs one after the other, in the order in which the suites stand
/// here. Each test leaves the estate converged and all hosts up; none depends on more than that.
@Suite(
    .serialized,
    .timeLimit(.minutes(20)),
    .inTime,
    .enabled(if: UnderTest.isWanted, "TRIVET_E2E=1 and TRIVET_BINARY; scripts/test sets them")
)
enum EndToEnd {
    @Suite struct Serving {}
    @Suite struct FromOutside {}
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
    @Suite(.drill) struct StorageFailures {}
    @Suite struct Space {}
    @Suite struct VolumeCopy {}
    @Suite struct Database {}
    @Suite(.drill) struct DatabaseFailures {}
    /// Late: by then the dashboards have numbers.
    @Suite struct Alerts {}
    @Suite struct Backups {}
    @Suite struct Updates {}
    @Suite struct DayTwo {}
    @Suite(.drill) struct Replacing {}
    @Suite(.drill) struct Faults {}
    /// The last on the lab of three hosts: what no test before has run.
    @Suite struct Documented {}
    @Suite struct OneHost {}
    @Suite struct Leaving {}
    @Suite struct Workers {}
    @Suite(.drill) struct Servers {}
    @Suite(.drill) struct MovingIn {}
    @Suite(.drill) struct Growing {}
    @Suite(.drill) struct OlderDebian {}
    @Suite(.drill) struct Upgrading {}
}

extension Trait where Self == ConditionTrait {
    /// For what takes a minute or more and is shown in another way too: `scripts/test` stays below 45 min.
    static var drill: Self { .enabled(if: UnderTest.isDrilled, "scripts/test --drills") }
}

extension Trait where Self == ConditionTrait {
    static var browser: Self { .enabled(if: UnderTest.hasBrowser, "scripts/browser ready") }
}

extension Trait where Self == InTime {
    static var inTime: Self { InTime() }
}

/// Begins no test any more once the time is up: on a slow machine some are left out, and named, so that the others count.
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
    /// The static release binary: it is copied to the hosts.
    static let binary = environment["TRIVET_BINARY"] ?? ""
    static var isWanted: Bool { environment["TRIVET_E2E"] == "1" && !binary.isEmpty }
    /// In seconds since 1970; nil where there is time for all.
    static var end: Double? { environment["TRIVET_E2E_END"].flatMap { Double($0) } }
    /// Whether scripts/browser has all that it needs.
    static var hasBrowser: Bool { FileManager.default.fileExists(atPath: "\(project)/.build/tools/browser/ready") }
    /// Whether the long ones run too, in which parts fail one after the other.
    static var isDrilled: Bool { environment["TRIVET_DRILLS"] == "1" }
    /// A directory with the programs of released versions.
    static let released = environment["TRIVET_RELEASED"]
    /// For work on the tests: a lab that is there is used as it is, and stays.
    static var keepsLabs: Bool { environment["TRIVET_E2E_KEEP"] == "1" }

    /// The project's directory.
    static var project: String {
        URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
            .path
    }
}
