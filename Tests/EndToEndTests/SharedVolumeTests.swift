import Hosts
import Planning
import Testing

extension EndToEnd.Storage {
    @Test func `two services with one SQLite file keep every row through a move, a drain and a power-off`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let notes = try await NotesApplication.add(to: lab)
            #expect(try !lab.read("trivet.yaml").contains("data: { exclusive: false }"))
            try await lab.trivet("apply", "--yes").expect(0).says("run on one host and move together")
            try await notes.write { host in
                let other = try #require(lab.names.first { $0 != host })
                try await lab.trivet("service", "move", "jotter_worker", other).expect(0).says("move together")
                #expect(try await notes.hosts() == [other, other])
            }
            try await notes.write { host in
                try await lab.becomesWell(within: .seconds(60))
                try await lab.trivet("host", "drain", host).expect(0)
                try await lab.trivet("host", "resume", host).expect(0)
            }
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await notes.write { host in try await lab.lab("kill", host) }
        }
    }

    @Test func `status warns of a database file on two hosts, and its remedy brings the services together`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let notes = try await NotesApplication.add(to: lab)
            let unsafeLine = "    volumes: { data: { exclusive: false } }\n"
            try lab.edit("trivet.yaml", "  jotter:\n", "  jotter:\n" + unsafeLine)
            try await lab.trivet("apply", "--yes").expect(0)
            if let host = try await notes.commonHost() {
                let other = try #require(lab.names.first { $0 != host })
                try await lab.trivet("service", "move", "jotter_web", other).expect(0)
            }
            try await eventually("status warns", within: .seconds(180), every: .seconds(3)) {
                try await lab.trivet("status").words.contains("jotter_data contains the database file notes.sqlite3")
            }
            try lab.edit("trivet.yaml", unsafeLine, "")
            try await lab.trivet("apply", "--yes").expect(0)
            #expect(try await notes.commonHost() != nil)
            try await lab.trivet("status").doesNotSay("database file")
        }
    }
}

/// `Tests/Applications/jotter`, and the notes that it has acknowledged.
private actor NotesApplication {
    private let lab: TestLab
    /// By the path of the service that wrote them.
    private var acknowledged: [String: Set<String>] = ["/add/": [], "/worker/add/": []]
    private var isWriting = false

    private init(lab: TestLab) { self.lab = lab }

    static func add(to lab: TestLab) async throws -> NotesApplication {
        let image = "\(TestLab.images)/python:3"
        let build = """
            docker manifest inspect \(image) && exit
            libraries=$(ldd /usr/bin/python3 /usr/lib/python3.*/lib-dynload/_sqlite3* | grep -o '/[^ ]* ' | sort -u)
            tar -ch --exclude __pycache__ --exclude 'config-*' /usr/bin/python3 /usr/lib/python3.* $libraries \
              | docker import - \(image) && docker push -q \(image)
            """
        try await lab.on(lab.names[0], build).expect(0)
        try await Shell.check(Command("rm", ["-rf", "\(lab.directory)/stacks/jotter"]))
        let source = "\(UnderTest.project)/Tests/Applications/jotter"
        try await lab.trivet("add", source, "--route", "jotter.example=web:80", "--yes").expect(0)
        try lab.publish()
        return NotesApplication(lab: lab)
    }

    func hosts() async throws -> [String] { try await lab.containers().filter { $0.stack == "jotter" }.map(\.host) }

    /// Nil unless both services run, and on the same host.
    func commonHost() async throws -> String? {
        let hosts = try await hosts()
        return hosts.count == 2 && hosts[0] == hosts[1] ? hosts[0] : nil
    }

    /// Has both services write before, during and after an event that makes them leave their host.
    func write(during event: @Sendable (_ host: String) async throws -> Void) async throws {
        let host = try #require(try await commonHost())
        let edge = try #require(lab.names.first { $0 != host })
        isWriting = true
        try await withThrowingDiscardingTaskGroup { group in
            defer { isWriting = false }
            for path in acknowledged.keys { group.addTask { try await self.keepWriting(to: path, through: edge) } }
            try await awaitMoreNotes()
            try await event(host)
            try await awaitMoreNotes()
        }
        let newHost = try #require(try await commonHost())
        #expect(newHost != host)
        let stored = try await lab.ask("jotter.example", edge: edge).body.split(separator: " ").map(String.init)
        #expect(Set(acknowledged.values.joined()).subtracting(stored) == [])
        #expect(try await lab.ask("jotter.example", path: "/check", edge: edge).body == "ok")
    }

    private func keepWriting(to path: String, through edge: String) async throws {
        var lastSuccess = ContinuousClock.now
        var outage = Duration.zero
        try await eventually("the event has passed", within: .seconds(600), every: .milliseconds(100)) {
            let note = String(UInt64.random(in: 0 ... .max), radix: 36)
            if try await lab.ask("jotter.example", path: path + note, edge: edge).body == "saved" {
                acknowledged[path]?.insert(note)
                outage = max(outage, .now - lastSuccess)
                lastSuccess = .now
            }
            return !isWriting
        }
        print("drill: \(path) has acknowledged \(acknowledged[path, default: []].count) notes; longest gap \(outage)")
    }

    private func awaitMoreNotes() async throws {
        let before = acknowledged
        try await eventually("both services save 30 more notes", within: .seconds(90)) {
            before.allSatisfy { path, notes in acknowledged[path, default: []].count >= notes.count + 30 }
        }
    }
}
