import Planning
import Testing

@testable import Hosts

struct PackageRemovalTests {
    /// Returns the installation that follows a simulation with this output.
    private func installation(after simulation: String, allowed: [String] = []) async throws -> Command? {
        var last: Command?
        _ = try await Packages.attempt(["docker.io"], removing: allowed) { command in
            last = command
            return CommandResult(status: 0, output: simulation)
        }
        return last
    }

    @Test func `a package that the plan did not name is never removed`() async throws {
        let failure = await #expect(throws: Failure.self) {
            try await installation(after: "Remv docker-ce [5:29.0.0]\nRemv ntpsec [1.2]\n", allowed: ["ntpsec"])
        }
        #expect(failure?.what == "installing docker.io would remove docker-ce")
    }

    @Test func `APT may remove something only where the plan named it`() async throws {
        #expect(try await installation(after: "Inst docker.io\n")?.arguments.contains("--no-remove") == true)
        let replacing = try await installation(after: "Remv ntpsec [1.2]\n", allowed: ["ntpsec"])
        #expect(replacing == Apt.install(["docker.io"]))
    }

    @Test func `a library may be replaced by its renamed successor in Debian 13`() async throws {
        let renaming =
            "Remv libfyba0 [4.1.1-8] [libgdal32:amd64 ]\nInst libfyba0t64 (4.1.1-11 Debian:13/stable [amd64])\n"
        #expect(try await installation(after: renaming) == Apt.install(["docker.io"]))
    }

    @Test func `the plan names a time service that chrony replaces`() {
        let packages = Packages("base", ["chrony", "zstd"], replacing: ["chrony": ["ntpsec", "systemd-timesyncd"]])
        let observed = Packages.Observed(installed: ["systemd-timesyncd": "257"], held: [])
        let change = packages.change(from: observed, in: PlanContext())
        #expect(change?.summary == "install chrony, zstd; remove systemd-timesyncd")
        #expect(change?.removedPackages == ["systemd-timesyncd"])
    }
}
