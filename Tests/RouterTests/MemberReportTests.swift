import Planning
import TestSupport
import Testing

@testable import Router

struct MemberReportTests {
    @Test func `later health checks read the same values without searching all variables`() async throws {
        try await LocalMariaDB.with { server in
            func report(after previous: MemberReport?) async throws -> MemberReport {
                let lines = try await server.run(MemberReport.question(after: previous)).lines
                return MemberReport(rows: lines.map { $0.split(separator: "\t").map(String.init) })
            }
            _ = try await server.run("SET GLOBAL wsrep_sst_donor_rejects_queries = ON, read_only = ON")
            let first = try await report(after: nil)
            #expect(first.values["wsrep_sst_donor_rejects_queries"] == "ON")
            #expect(!MemberReport.question(after: first).contains("GLOBAL_VARIABLES"))
            #expect(try await report(after: first) == first)
        }
    }

    @Test func `a server without Galera's variables is never asked for them by name`() {
        let plain = MemberReport(values: ["read_only": "0"])
        #expect(MemberReport.question(after: plain) == MemberReport.question(after: nil))
    }
}
