import Estate
import Testing

@Suite struct `Files as people type them` {
    /// Reads a Compose file whose fourth line is `line`.
    private func read(_ line: String, variables: String = "") -> ComposeResult {
        let compose = "services:\n  web:\n    image: a\n    \(line)\n    tty: true\n"
        return ComposeReader.read(
            stack: StackSpec(name: "site", compose: "compose.yaml"),
            of: Estate(name: "x", hosts: [Host(name: "box", ssh: .local, address: "127.0.0.1")]),
            files: FileSource(["compose.yaml": compose, ".env": variables]),
            secrets: [:]
        )
    }

    @Test(arguments: [
        "ports: [{ target: 53, protocol: UDP, mode: Host }]", "deploy: { endpoint_mode: DNSRR }", "privileged: False",
        "privileged: NO", "init: TRUE",
    ])
    func `may have capitals where Docker accepts them`(line: String) {
        #expect(read(line).faults == [])
        #expect(read(line).stack?.text == read(line.lowercased()).stack?.text)
    }

    @Test(arguments: ["restart: Always", "deploy: { mode: Global }", "volumes: [{ type: TMPFS, target: /a }]"])
    func `may not have capitals where Docker refuses them`(line: String) {
        #expect(read(line).faults.count == 1)
    }

    @Test(arguments: [
        ("user:\u{a0}ann", "U+00A0"), ("us\u{200b}er: ann", "U+200B"), ("ports: ['81:80\u{202f}']", "U+202F"),
    ])
    func `get an error that names an invisible character and its line`(line: String, code: String) {
        let faults = read(line).faults
        #expect(faults.map(\.line) == [4])
        #expect(faults.first?.description.contains(code) == true)
    }

    @Test(arguments: ["\n", "\r\n", "\r"])
    func `get that error in the estate file too`(end: String) {
        let text = ["# ours", "estate:\u{a0}x", "hosts: { box: local }"].joined(separator: end)
        let faults = EstateReader.read(text, file: "a").faults.map(\.description)
        #expect(faults == ["a:2:8: this line has a no-break space (U+00A0)\n    → replace it with an ordinary space"])
    }

    static let warnings: [(String, String, [Int])] = [
        ("user: ann\u{a0}", "", [4]), ("", "A=b\nB=c\u{200b}\n", [2]), ("", "A=b\rB=c\r", [1]), ("", "# a\rB=c", [1]),
        ("user: 'a\u{a0}b'", "\u{feff}A=b\r\n# a\u{a0}b\r\nB=\u{1f469}\u{200d}\u{1f4bb}", []),
    ]

    @Test(arguments: warnings)
    func `get a warning if an invisible character changes a value`(line: String, variables: String, lines: [Int]) {
        let result = read(line, variables: variables)
        let warned: [Int] = result.notes.filter { $0.text.contains("U+") }.compactMap(\.line)
        #expect(result.faults == [])
        #expect(warned == lines)
    }
}
