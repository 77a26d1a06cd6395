@testable import Estate
import FoundationEssentials
import Testing

@testable import Commands

@Suite struct CheckNotesTests {
    private static let mixed = "restart: always, expose: [80], environment: [TOKEN]"

    private static func check(_ keys: String, hosts: String = "{ box: local }") -> CheckResult {
        let result = EstateCheck.check(
            estateText: "estate: tern\nhosts: \(hosts)\nstacks: { site: { compose: site.yaml } }\n",
            file: "trivet.yaml",
            files: FileSource([
                "site.yaml": "services: { web: { image: nginx, \(keys) } }\n", "site.conf": "listen 80;\n",
                "pages/index.html": "Hello\n", "site.env": "URL=${UNSET}\n", "site.json": "{}",
            ]),
            secretNames: nil
        )
        #expect(result.faults == [])
        return result
    }

    @Test(arguments: [
        "restart: always", "mem_limit: 64M", "container_name: web", "shm_size: 64M", "volumes: ['./data:/data']",
        "volumes: ['./site.conf:/site.conf:ro']", "volumes: ['./site.conf:/site.conf']", "volumes: ['./pages:/pages']",
        "cpu_quota: 5000", "cpu_shares: 512", "oom_score_adj: 100", "cap_add: [SYS_ADMIN]",
    ])
    func `a harmless conversion is only a note`(keys: String) {
        let levels = Set(Self.check(keys).notes.map(\.level))
        #expect(levels == [Note.Level.note])
    }

    @Test(arguments: [
        "ports: ['2525:25']", "environment: [TOKEN]",
        "env_file: site.env", "volumes: ['./site.json:/site.json']",
    ])
    func `a setting that does not work as written is a warning`(keys: String) {
        let warnings = Self.check(keys).notes.filter { $0.level == .warning }
        #expect(warnings.count == 1)
    }

    @Test func `an unstable name of a disk is only a note`() {
        let result = Self.check("init: true", hosts: "{ box: { ssh: local, disks: [/dev/sdb] } }")
        #expect(result.notes.map(\.level) == [Note.Level.note])
    }

    @Test func `by default warnings are printed and notes are counted`() throws {
        let lines = CheckCommand.messages(for: Self.check(Self.mixed), showingNotes: false)
        try #require(lines.count == 2)
        #expect(lines[0].hasPrefix("warning: site.yaml:1:"))
        #expect(lines[1] == "2 notes about harmless conversions are hidden. Run `trivet check --notes` to see them.")
    }

    @Test func `on request the notes follow the warnings`() {
        let lines = CheckCommand.messages(for: Self.check(Self.mixed), showingNotes: true)
        let labels = lines.map { line in String(line.prefix { $0 != ":" }) }
        #expect(labels == ["warning", "note", "note"])
    }

    @Test func `a single note is counted in the singular`() {
        let lines = CheckCommand.messages(for: Self.check("restart: always"), showingNotes: false)
        #expect(lines == ["1 note about a harmless conversion is hidden. Run `trivet check --notes` to see it."])
    }

    @Test func `a path outside the estate is a warning, and no count appears without notes`() throws {
        var result = Self.check("init: true")
        try #require(result.stacks.count == 1)
        result.stacks[0].outsidePaths = ["/etc/hosts"]
        let lines = CheckCommand.messages(for: result, showingNotes: false)
        #expect(lines == ["warning: The stack site reads /etc/hosts, outside the estate's directory."])
    }

    @Test(arguments: ["warning", "note"])
    func `the JSON keeps its keys and adds the level`(name: String) throws {
        let level = try #require(Note.Level(rawValue: name))
        let note = Note(file: "site.yaml", path: "version", text: "ignored", level: level)
        let data = try JSONEncoder().encode(CheckCommand.ReportedNote(note))
        let fields = try JSONDecoder().decode([String: String].self, from: data)
        let expected = ["level": name, "file": "site.yaml", "path": "version", "problem": "ignored", "remedy": ""]
        #expect(fields == expected)
    }
}
