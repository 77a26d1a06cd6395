import Escaping
@testable import Estate
import Planning
import TestSupport
import Testing

@testable import Systems

struct PromQLTests {
    /// Queries, separated by semicolons and line breaks.
    private static let valid = #"""
        1; -.5e-3; 0x1e+1; 1.; +-Inf; nan; "text"; x[5m]; :a:b; sum; offset offset 1m; and and and; rate > 1 # (
        x{}; {on="a",}; x{a=~`\.`, b!~'\\.\'', c!="\x41é"}; x @ start() offset -1h30m; x[1y5ms] offset 1d @ -1.5
        SUM BY (a, on,) (x); sum(x) without (); topk(3, x); count_values("a", x); rate((x[5m])); hour(); round(x, 5)
        max_over_time(rate(x[5m])[1h:] offset 1d); x offset 1m [5m:1m]; label_join(x, "a", ",", "b", "c")
        1 < bool 2; 1 < 2 * x; x > 1 < 2; x or 1 + y; x atan2 y; x ^ on (a) 2 ^ y; x + on () 1; vector(time())
        x / ignoring (a) group_left y; x > bool on (a) group_right (b) (y); x unless on (a) y
        """#
    private static let invalid = #"""
        x y; x >; x = 1; x => 1; (x; x); x && y; x > 90%; x > 5G; x > 5m; 1_000; 1e; a.b; on; x{a=“b”}; # nothing
        {}; x{a}; x{a=1}; x{a=="b"}; x{a="b" c="d"}; x{,}; x{a="b}; x{a=~"\."}; x[5m]{a="b"}; x[$__interval]
        x[5]; x[0s]; x[1.5h]; x[5m1h]; x[]; (x)[5m]; x offset 1m [5m]; x[5m][5m:]; time()[5m:]; sum(x) offset 1m
        x offset 1m offset 1m; x @ y; rat(x[5m]); RATE(x[5m]); rate(x); sum(x[5m]); abs(1); abs(x,); time(x); topk(x)
        abs(x) by (a); sum by a (x); sum by (a) (x) by (b); label_join(x, "a", ",", 1); -x[5m]; x[5m] > 1; x == "a"
        time() > 1; 1 < 2 < x; x or 1; x + bool y; x + on (a) 1; x and on (a) group_left y; x * group_left y
        """#

    @Test(.enabled(if: Tool.isThere, "scripts/test fetches promtool"))
    func `the checker and promtool accept the same queries`() async throws {
        let valid = Self.valid.splitBytes(atAnyOf: ";\n")
        let queries = valid + Self.invalid.splitBytes(atAnyOf: ";\n")
        let rules: [String] = queries.map { "  - { alert: A, expr: \(Quote.yaml($0)) }\n" }
        let scratch = try ScratchDirectory(["rules.yml": "groups:\n- name: all\n  rules:\n" + rules.joined()])
        let verdict = try await CustomRulesTests.run(
            Command("sh", ["-c", #"promtool check rules "$0""#, scratch["rules.yml"]])
        )
        for (index, query) in queries.enumerated() {
            let isWrong = index >= valid.count
            let isRefused = PromQL.problem(in: query) != nil
            #expect(verdict.errors.containsBytes(", rule \(index + 1), ") == isWrong, "promtool: \(query)")
            #expect(isRefused == isWrong, "\(query)")
        }
    }

    @Test func `all built-in rules and dashboards pass`() {
        let panels: [Dashboards.Panel] = Dashboards.all.flatMap(\.panels)
        var queries: [String] = panels.map { $0.query.replacingBytes("$__rate_interval", with: "1m") }
        for engine in DatabaseEngine.allCases {
            let lines = DefaultAlerts.render(MonitoringSpec(), database: engine).splitBytes(at: "\n")
            queries += lines.compactMap { $0.bytes(after: " expr: ") }
        }
        #expect(queries.count > 60)
        for query in queries { #expect(PromQL.problem(in: query) == nil, "\(query)") }
    }

    @Test func `newer syntax and very deep queries are left to promtool`() {
        let deep: [String] = ["(", "abs(", "x ^ ", "-"].map { String(repeating: $0, count: 5000) + "x" }
        for query in deep + [#"histogram_avg({"x", "a"="b"})"#] { #expect(PromQL.problem(in: query) == nil) }
    }

    @Test func `a message names the mistake and its place`() {
        #expect(PromQL.problem(in: "rat(x[5m])")?.hasBytePrefix("calls the unknown function `rat`") == true)
        #expect(PromQL.problem(in: "x{a=1}") == "needs a value in quotes after `=`, but has `1`")
        #expect(PromQL.problem(in: "abs(1)") == "needs an instant vector as argument 1 of `abs`, but has a number")
    }
}
