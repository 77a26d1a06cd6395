import Escaping
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import Estate

@Suite(.patientTimeouts) struct `Quoted text comes back byte for byte` {
    private func expect(_ results: [String], equal texts: [String], at place: SourceLocation = #_sourceLocation) {
        let changed = zip(texts, results).first { text, result in !text.utf8.elementsEqual(result.utf8) }
        #expect(results.count == texts.count, sourceLocation: place)
        #expect(changed == nil, sourceLocation: place)
    }

    private func hex(_ text: String) -> String { Digest.hex(Array(text.utf8)).uppercased() }

    @Test(arguments: ["sh", "bash"])
    func `from a shell, also through a second shell`(shell: String) async throws {
        let directory = try ScratchDirectory()
        let texts = AwkwardText.samples(seed: 1)
        let script = Command("printf", [#"%s\0"#] + texts).description
        for input in [script, Command(shell, ["-c", script]).description] {
            let output = try await Shell.check(Command(shell, input: "cd \(directory.path)\n\(input)")).output
            expect(output.splitBytes(at: "\0", keepingEmpty: true).dropLast(), equal: texts)
        }
    }

    @Test func `from MariaDB, as strings, patterns and names`() async throws {
        let texts = AwkwardText.samples(seed: 2) + ["a\0b"]
        // A name has no NUL, no space at its end, and only code points below U+10000.
        let names = texts.filter { $0.unicodeScalars.allSatisfy { scalar in (1...0xffff).contains(scalar.value) } }
            .enumerated().map { index, text in "c\(text)x\(index)" }
        try await LocalMariaDB.with { server in
            let strings = texts.map { text in
                let literal = Quote.sqlString(text)
                let pattern = Quote.sqlString(Escape.sqlPattern(text))
                return "SELECT HEX(\(literal)), \(literal) LIKE \(pattern), CONCAT(\(literal), 'z') LIKE \(pattern);\n"
            }
            expect(try await server.run(strings.joined()).lines, equal: texts.map { "\(hex($0))\t1\t0" })

            let view = """
                CREATE DATABASE d; CREATE VIEW d.v AS SELECT \(names.map { "1 AS \(Quote.sqlName($0))" }.joined(separator: ", "));
                SELECT HEX(column_name) FROM information_schema.columns WHERE table_schema = 'd' ORDER BY ordinal_position
                """
            let result = try await server.run(view, as: ["--no-defaults", "--user=root", "--binary-mode"])
            #expect(result.errors == "")
            expect(result.lines, equal: names.map(hex))
        }
    }

    @Test func `from an option file of MariaDB`() async throws {
        let texts = AwkwardText.samples(seed: 3)
        let directory = try ScratchDirectory([
            "my.cnf": "[client]\n" + texts.map { "user = \(Quote.mariaDBOption($0))\n" }.joined()
        ])
        let printed = try await Shell.check(
            Command("my_print_defaults", ["--defaults-file=\(directory["my.cnf"])", "client"])
        )
        let values = ("\n" + printed.output + "--user=").splitBytes(at: "\n--user=", keepingEmpty: true)
        expect(values.dropFirst().dropLast(), equal: texts)
    }

    @Test func `from libyaml, as keys and values`() {
        let texts = AwkwardText.samples(seed: 4) + ["a\0b"]
        let document = YAMLValue.list(texts.map { .texts([$0: $0]) })
        let entries = YAMLNode.read(document.block)?.items.flatMap(\.entries) ?? []
        expect(entries.map(\.key), equal: texts)
        expect(entries.compactMap(\.value.text), equal: texts)
        expect(texts.compactMap { YAMLNode.read(YAMLValue.texts([$0]).flow)?.items.first?.text }, equal: texts)
        expect(texts.compactMap { YAMLNode.read(Quote.yamlPreferringSingle($0))?.text }, equal: texts)
    }

    @Test func `from JSON`() throws {
        let texts = AwkwardText.samples(seed: 5)
        let json = "[" + texts.map(Quote.json).joined(separator: ",") + "]"
        expect(try JSONDecoder().decode([String].self, from: Data(json.utf8)), equal: texts)
    }

    @Test func `from the expansion of variables, and from an env file`() {
        let texts = AwkwardText.samples(seed: 6)
        let file = texts.enumerated().map { index, text in
            "QUOTED\(index)=\(Quote.environmentValue(text))\n"
        }
        let values = EnvironmentFile.variables(in: file.joined())
        expect(texts.indices.compactMap { values["QUOTED\($0)"] }, equal: texts)
        let expansion = Interpolation(spend: { _ in true }, lookup: { _ in "expanded" }, report: { _ in })
        expect(texts.map { expansion.expand(Escape.dollars($0)) }, equal: texts)
    }

    @Test(
        .enabled(if: HostFile.exists("\(Project.root)/.build/tools/usr/bin/promtool"), "scripts/test fetches promtool")
    )
    func `from Prometheus, as a label that its regular expression matches`() async throws {
        let texts = AwkwardText.samples(seed: 7).filter { !$0.isEmpty }.prefix(400)
        let checks = texts.map { text in
            let exact = text.utf8.map { "\\x" + Digest.hex([$0]) }.joined()
            let labelled = "absent(none{a=\(Quote.prometheusLabel(text))})"
            let pattern = Quote.prometheusLabel(Escape.regularExpression(text))
            let query =
                #"count(label_replace(\#(labelled), "b", "1", "a", \#(pattern)) and absent(none{a="\#(exact)", b="1"}))"#
            return "  - { expr: \(Quote.yaml(query)), exp_samples: [{ value: 1 }] }\n"
        }
        let directory = try ScratchDirectory([
            "test.yml": "tests:\n- interval: 1m\n  promql_expr_test:\n" + checks.joined()
        ])
        let promtool = "\(Project.root)/.build/tools/usr/bin/promtool"
        let result = try await Shell.run(Command(promtool, ["test", "rules", directory["test.yml"]]))
        #expect(result.succeeded, "\(result.output.prefix(500))\(result.errors.prefix(500))")
    }

    @Test func `from the components of a path`() {
        let names = AwkwardText.samples(seed: 8).flatMap(Paths.components).filter { $0 != "." && $0 != ".." }
        #expect(!names.contains { $0.utf8.contains(UInt8(ascii: "/")) })
        expect(names.map { Paths.name(of: Paths.join("/\($0)", "\($0)/../\($0)")) }, equal: names)
        expect(names.map { Paths.directory(of: "\($0)/\($0)") }, equal: names)
        #expect(!names.contains { Paths.staysInside("\($0)/../\($0)") || Paths.staysInside("/\($0)") })
        #expect(!Paths.isWithin("/\u{e9}/a", "/e\u{301}"))
        #expect(!Paths.isWithin("/ab", "/a"))
        #expect(!Paths.isWithin("../a", ""))
    }
}
