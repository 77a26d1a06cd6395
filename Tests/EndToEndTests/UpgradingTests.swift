import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

extension Trait where Self == ConditionTrait {
    static var needsReleasedPrograms: Self {
        .enabled(if: UnderTest.released != nil, "TRIVET_RELEASED names a directory with released programs")
    }
}

/// Estates that released versions made, upgraded by the program under test.
extension EndToEnd.Upgrading {
    @Test(.needsReleasedPrograms)
    func `an estate of 323c537a is upgraded under load while its second host is off`() async throws {
        try await upgradeEstate(of: "trivet-323c537a.deb", off: 1, examplesOf: "323c537a")
    }

    @Test(.needsReleasedPrograms)
    func `an estate of 4d3c65d is upgraded under load while its first host is off`() async throws {
        try await upgradeEstate(of: "trivet-4d3c65d.xz", off: 0)
    }

    /// - Parameter commit: the commit whose example files the estate uses, or nil for the current files.
    private func upgradeEstate(of version: String, off: Int, examplesOf commit: String? = nil) async throws {
        let lab = try await Labs.up(Labs.four, "--hosts", "3")
        let (away, first) = (lab.names[off], lab.names[(off + 1) % 3])
        let edges = try lab.names.filter { $0 != away }.map { try lab.host($0).private }.joined(separator: ",")
        var before = lab
        before.binary = try await Self.unpack(version, for: lab)
        try await Self.make(before, examplesIn: Self.examples(of: commit, for: lab))
        try await lab.say(
            "USE notes; CREATE TABLE kept (n INT PRIMARY KEY); INSERT INTO kept SELECT seq FROM seq_1_to_5000",
            on: first
        )
        let sum = try await lab.ask("CHECKSUM TABLE notes.kept", on: first)
        try await lab.on(first, "echo 'a page' > /srv/trivet/volumes/hello_files/page").expect(0)
        try await before.trivet("volume", "list").expect(0).says("hello_files")

        // A look changes nothing: the host that loses its power comes back as it was.
        try await lab.trivet("plan").expect(0).says("program /usr/local/bin/trivet: upgrade")
        try await lab.trivet("status").says("hello_web")
        let updated: String? = commit == nil ? nil : try await Self.beginUpdate(before)
        try await lab.lab("kill", away)
        try await eventually("the page is there without \(away)", within: .seconds(60)) {
            try await Self.visits(lab, from: first, edges, seconds: 3).away == 0
        } orSaying: {
            (try? await lab.on(first, "docker service ps --no-trunc $(docker service ls -q)").words) ?? ""
        }
        async let visits = Self.visits(lab, from: first, edges, seconds: 200)
        async let writes = Self.writes(lab, from: first, seconds: 200)
        if updated != nil { try await before.update(of: "later", "is under way", within: 10) { $0.state == .updating } }
        try await Self.upgrade(lab, without: away)
        if let updated { try await Self.expectUpdate(to: updated, in: lab) }

        let (page, rows) = (try await visits, try await writes)
        print("\(version) without \(away): page \(page), rows \(rows)")
        #expect(page.count > 200, "\(page)")
        #expect(page.away < 60, "\(page)")
        #expect(rows["acknowledged", default: 0] > 1000, "\(rows)")
        #expect(rows["away", default: .infinity] < 15, "\(rows)")
        #expect(rows["denied"] == 0, "\(rows)")
        #expect(rows["lost"] == 0, "\(rows)")
        #expect(rows["doubled"] == 0, "\(rows)")
        for host in lab.names {
            #expect(try await lab.ask("CHECKSUM TABLE notes.kept", on: host) == sum)
            try await lab.on(host, "cat /srv/trivet/volumes/hello_files/page /var/lib/trivet/format").expect(0).says(
                "a page",
                "2"
            )
        }
        try await Labs.down(Labs.four)
    }

    static func unpack(_ version: String, for lab: TestLab) async throws -> String {
        let directory = "/var/lib/trivet/lab/\(lab.name)/released"
        let script = """
            mkdir -p "$1"
            case $0 in
              *.deb) dpkg-deb --fsys-tarfile "$0" | tar -xO ./usr/bin/trivet > "$1/trivet" ;;
              *) xz -dc "$0" > "$1/trivet" ;;
            esac
            chmod 755 "$1/trivet"
            """
        try await Shell.check(Command("sh", ["-ec", script, "\(UnderTest.released ?? "")/\(version)", directory]))
        return "\(directory)/trivet"
    }

    /// Returns a directory that has the `examples` of a commit.
    private static func examples(of commit: String?, for lab: TestLab) async throws -> String {
        guard let commit else { return UnderTest.project }
        let directory = "/var/lib/trivet/lab/\(lab.name)/released"
        let script = #"git -c safe.directory="$0" -C "$0" archive "$1" examples | tar -x -C "$2""#
        try await Shell.check(Command("bash", ["-o", "pipefail", "-c", script, UnderTest.project, commit, directory]))
        return directory
    }

    /// Files on Ceph, a database with three members, and a page.
    private static func make(_ lab: TestLab, examplesIn project: String) async throws {
        // The released programs need each hostname to be the host's name in the estate.
        for host in lab.names {
            try await lab.on(host, "echo \(host) > /etc/hostname && hostname \(host)").expect(0)
        }
        let disks = try lab.read("trivet.yaml").replacing(" }\n", with: ", disks: [/dev/vdb] }\n")
        // The released programs do not accept `off` for these keys.
        let older = disks.replacing("backup: off\nnotify: off\n", with: "")
        try lab.write("trivet.yaml", "\(older)\ndatabase: { databases: { notes: { password: !secret notes } } }\n")
        try await lab.trivet("init").expect(0)
        try await lab.trivet("secret", "set", "notes", input: "of-the-tests").expect(0)
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.addHello(from: project)
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
    }

    /// Returns the image of an automatic update, whose trial lasts into the upgrade.
    private static func beginUpdate(_ lab: TestLab) async throws -> String {
        let (base, image) = ("\(TestLab.images)/hello:1", "\(TestLab.images)/later:1")
        try await lab.push(image, from: base, "STOPSIGNAL SIGKILL")
        try lab.write("later.yaml", "services:\n  web: { image: '\(image)' }\n")
        let stack = "  later: { compose: later.yaml, update: { when: auto, trial: 3m } }\n"
        try lab.write("trivet.yaml", try lab.read("trivet.yaml") + stack)
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.push(image, from: base, "STOPSIGNAL SIGKILL")
        let status = try await lab.update(of: "later", "begins its update") { $0.state == .updating }
        return try #require(status.last).to
    }

    private static func expectUpdate(to image: String, in lab: TestLab) async throws {
        let status = try await lab.update(of: "later", "ends its update", within: 400) { $0.last?.outcome != nil }
        #expect(status.state == .current, "\(status)")
        #expect(status.last?.to == image)
        try await lab.on(lab.names[0], "docker service inspect later_web").expect(0).says(image)
    }

    /// Upgrades two hosts while the third is off, and then the third.
    private static func upgrade(_ lab: TestLab, without away: String) async throws {
        try await lab.trivet("apply", "--yes", timeout: 600).expect(1).says("skipped: \(away)")
        try await lab.lab("start", away)
        // The member is asked directly, because an agent of format 1 cannot read the status of upgraded hosts.
        let state = "mariadb -Ne 'SHOW STATUS' | grep -E '^wsrep_(local_state_comment.Synced|cluster_size.3)$'"
        try await eventually("\(away) has rejoined the database", within: .seconds(180), every: .seconds(1)) {
            try await lab.on(away, state).output.split(whereSeparator: \.isNewline).count == 2
        } orSaying: {
            (try? await lab.on(away, "journalctl -u mariadb -u trivet-agent -n 40").words) ?? ""
        }
        try await eventually("\(away) is upgraded too", within: .seconds(400), every: .seconds(5)) {
            try await lab.trivet("apply", "--yes", timeout: 600).succeeded
        } orSaying: {
            (try? await lab.trivet("plan").words) ?? ""
        }
        try await lab.trivet("plan", "--exit-code").expect(0)
        try await lab.trivet("status").expect(1).says("Nothing is backed up", "Nobody would be alerted")
        try lab.edit("trivet.yaml", "\nhosts:", "\nbackup: off\nnotify: off\nhosts:")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.becomesWell(within: .seconds(120))
        try await lab.trivet("status", "--format", "json").expect(0).says(#""recovering""#, #""tidyAt""#)
    }

    /// How many pages were asked for, and the longest time without one, in seconds.
    private static func visits(_ lab: TestLab, from host: String, _ edges: String, seconds: Int) async throws
        -> (count: Double, away: Double)
    {
        let words = [edges, "hello.example", "--path", "/", "--every", "0.2", "--for", "\(seconds)"]
        let said = try await inside(lab, host, "poll", words, seconds).expect(0).output
        let figures = said.split(whereSeparator: \.isWhitespace).compactMap { Double($0) }
        return (figures.first ?? 0, figures.dropFirst(2).first ?? .infinity)
    }

    /// Each write is a login of its own.
    private static func writes(_ lab: TestLab, from host: String, seconds: Int) async throws -> [String: Double] {
        let words = ["10.77.255.1", "notes", "notes", "\(seconds)", "--connections", "4", "--logins"]
        let said = try await inside(lab, host, "writes", words, seconds).expect(0).output
        let lines = said.split(whereSeparator: \.isNewline).map { $0.split(separator: " ") }
        return Dictionary(lines.compactMap { line in line.last.flatMap { Double($0) }.map { (String(line[0]), $0) } }) {
            first,
            _ in first
        }
    }

    /// Runs a program from `Tests/Drills/clients/` on a host's network.
    private static func inside(_ lab: TestLab, _ host: String, _ name: String, _ arguments: [String], _ seconds: Int)
        async throws
        -> CommandResult
    {
        let program = [
            "netns", "exec", "tl\(lab.number)-\(host)", "env", "MYSQL_PWD=of-the-tests",
            "\(UnderTest.project)/Tests/Drills/clients/\(name)",
        ]
        return try await Shell.run(Command("ip", program + arguments, timeout: Double(seconds) + 120))
    }
}
