import Estate
import Foundation
import Systems
import Testing

struct GrafanaTests {
    private static let plain = #"{"title": "Rain", "uid": "rain"}"#

    /// Checks an estate whose directory `boards` has the given files.
    private func check(_ boards: [String: String], label: String = "") -> CheckResult {
        let text = """
            estate: weather-watch
            hosts: { a: { ssh: root@a, address: 10.0.0.2 }, b: { ssh: root@b, address: 10.0.0.3\(label) } }
            monitoring: { grafana: { name: dashboards.weather.internal, dashboards: ./boards/ } }
            edge: { internal: [dashboards.weather.internal] }
            network: { private: 10.0.0.0/24, admin: [198.51.100.7] }
            """
        var texts: [String: String] = [:]
        for (name, content) in boards { texts["boards/\(name)"] = content }
        var files = FileSource(texts)
        files.generate = { GrafanaFiles.generate(for: $0, files: $1, places: $2, names: { _ in Array(boards.keys) }) }
        return EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: nil)
    }

    @Test(arguments: [
        (
            #"{"__inputs": [{"name": "DS", "pluginId": "prometheus"}, {"name": "V", "value": "\"x"}], "id": 7, "title": "${DS} ${V} ${host}"}"#,
            #"{"title":"trivet-prometheus \"x ${host}"}"#
        ),
        (
            #"{"dashboard": {"title": "${DS_PROMETHEUS}", "v": [-1.5, null]}}"#,
            #"{"title":"trivet-prometheus","v":[-1.5,null]}"#
        ),
        (
            #"{"metadata": {"name": "a", "uid": "b"}, "spec": {"title": "A"}}"#,
            #"{"metadata":{"name":"a"},"spec":{"title":"A"}}"#
        ),
        ("\u{feff}{\r\n\"title\": \"A\",\r\n}", #"{"title":"A"}"#),
        (#"{"title": "${trivet:PASSWORD}"}"#, #"{"title":"${trivet\u003aPASSWORD}"}"#),
    ])
    func `an exported dashboard is converted for provisioning`(export: String, expected: String) throws {
        let result = check(["Rain $1.json": export, "README.md": "text"])
        #expect(result.faults.isEmpty, "\(result.faults)")
        let stack = try #require(result.stacks.first)
        let config = stack.attachments.first { $0.path == "configs/own-0" }
        #expect(config?.content.reveal() == expected)
    }

    @Test(arguments: [
        ("{\n  \"title\": \"A\"\n  \"uid\": 1}", "invalid JSON"), ("", "invalid JSON"), ("{} x", "invalid JSON"),
        (#"["\q"]"#, "invalid JSON"), ("[\"a\\", "invalid JSON"), ("[]", "has no `title`"),
        (#"{"title": "B", "uid": "rain"}"#, "`boards/a.json` also has the uid"),
        (#"{"title": "Rain"}"#, "also has the title"), (#"{"title": "B", "uid": "trivet-host"}"#, "built-in"),
        (#"{"title": "B", "uid": "a b"}"#, "not a valid uid"), (#"{"title": "B", "elements": {}}"#, "V2 dashboard"),
        (#"{"__inputs": [{"name": "L", "pluginId": "loki"}]}"#, "needs a `loki` data source"),
    ])
    func `a dashboard that Grafana would reject is refused`(content: String, message: String) {
        let faults = check(["a.json": Self.plain, "b.json": content]).faults
        #expect(faults.map(\.file) == ["boards/b.json"])
        #expect("\(faults)".contains(message))
    }

    @Test func `a missing or empty directory and an oversized dashboard are refused`() {
        #expect(check([:]).faults.map(\.line) == [3])
        #expect(check(["README.md": ""]).faults.map(\.problem) == ["`boards` has no `.json` files"])
        let padding = String(repeating: " ", count: 512_000)
        #expect(check(["a.json": padding + Self.plain]).faults.isEmpty)
        let faults = check(["a.json": "{\"title\": \"\(padding)\"}"]).faults
        #expect("\(faults)".contains("the limit is 500 KiB"))
    }

    @Test(arguments: [false, true])
    func `Grafana has an exclusive volume, and stays with it without Ceph`(isLabelled: Bool) throws {
        let label = isLabelled ? ", labels: { grafana: here }" : ""
        let result = check(["a.json": Self.plain], label: label)
        let stack = try #require(result.stacks.first, "\(result.faults)")
        let exclusive: [String] = stack.volumes.filter(\.exclusive).map(\.name)
        #expect(exclusive == ["grafana_data"])
        #expect(stack.text.shown.contains("node.labels.grafana == here") == isLabelled)
        #expect(stack.services.map(\.pinnedHosts) == [1])
        #expect(!result.notes.map(\.path).contains("monitoring.grafana"))
    }
}
