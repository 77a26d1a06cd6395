import Hosts
import Engines
import Planning
import Platform
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

@Suite(.testClock, .recordedCommands) struct LogSearcherTests {
    private static let docker = #"""
        #!/bin/sh
        [ "$4" = all ] && depth=+1 || depth=$4
        {
          echo '2026-12-22T04:00:00.000000000Z early timeout'
          echo '2026-12-22T06:00:01.000000000+01:00 timeout 1'
          printf '2026-12-22T05:00:01.500000000Z \033[31mERROR\033[39m \033[1;33m[Database]\033[0m lost\n'
          printf '2026-12-22T05:00:01.600000000Z caf\351 \303\251 closed\n'
          printf '2026-12-22T05:00:01.700000000Z %016381dnee2026-12-22T05:00:01.700000000Z dle\n' 0
          seq -f '2026-12-22T05:00:02.%09gZ filler' 6000
          echo '2026-12-22T05:00:04.000000000Z timeout 2'
        } | tail -n "$depth"
        echo '2026-12-22T05:00:03.000000000Z -e $(refused)' >&2
        """#
    private static let web = ContainerStatus(
        host: "kestrel",
        stack: "site",
        service: "web",
        id: "c1",
        name: "site_web.1",
        image: "web",
        state: .running
    )

    private func search(_ pattern: String) async throws -> LogSearchResult {
        let scratch = try ScratchDirectory()
        try scratch.write(["docker": Self.docker], mode: "0755")
        let searcher = LogSearcher(host: "kestrel")
        RecordedCommands.current.respond { command in
            var command = command
            command.environment["PATH"] = "\(scratch.path):/usr/bin:/bin"
            return try await RecordedCommands.runOnThisMachine(command)
        }
        var wanted = LogSearch(pattern: pattern)
        wanted.range = LogRange(tail: 3, since: LogTime("2026-12-22T05:00:00Z"))
        return try await searcher.search(wanted, in: [Self.web])
    }

    @Test(arguments: [
        ("timeout|refused", "timeout 1,-e $(refused),timeout 2"), (#"^timeout \d$"#, "timeout 1,timeout 2"),
        (#"-e \$\("#, "-e $(refused)"), ("2026", ""), ("filler", "filler,filler,filler"),
        (#"^ERROR \[Database\]"#, "ERROR [Database] lost"), ("caf.* é closed", "caf\u{FFFD} é closed"),
    ])
    func `a search returns the newest matches of its period once and in order`(pattern: String, texts: String)
        async throws
    {
        let result = try await search(pattern)
        let found: String = result.lines.map(\.text).joined(separator: ",")
        #expect(found == texts)
        #expect(result.hasMore == (pattern == "filler"))
        #expect(result.gaps.isEmpty)
    }

    @Test func `a word is found where Docker has cut a long line`() async throws {
        #expect(try await search("0needle$").lines.count == 1)
    }

    @Test func `an invalid pattern is reported`() async throws {
        let result = try await search("(")
        #expect(result.fault != nil)
    }

    @Test func `a search has no time limit unless one is given`() {
        let search = LogSearch(pattern: "a")
        let open: Command = search.command(container: "c1", depth: nil, within: nil)
        let limited: Command = search.command(container: "c1", depth: nil, within: 5)
        #expect(search.seconds == nil && search.fault == nil)
        #expect(open.arguments.first == "0.0" && open.extendsOnProgress == true)
        #expect(limited.arguments.first == "5.0" && limited.extendsOnProgress == nil)
    }

    @Test func `a search for a rare word reads each long log in two rounds, and reports its end`() async throws {
        let depths = Mutex<[String]>([])
        let finished = Mutex(0)
        RecordedCommands.current.respond { command in
            let values: [String] = Array(command.arguments.suffix(5))
            if !values[0].isEmpty { depths.withLock { $0.append(values[1]) } }
            return CommandResult(status: 0, output: "#5000 0\n")
        }
        let containers = [ContainerStatus](repeating: Self.web, count: 6)
        let result = try await LogSearcher(host: "kestrel").search(LogSearch(pattern: "a"), in: containers) {
            finished.withLock { $0 += 1 }
        }
        let read: [String] = depths.withLock { $0 }.sorted()
        let expected: [String] = [String](repeating: "5000", count: 6) + [String](repeating: "all", count: 6)
        let ends: Int = finished.withLock { $0 }
        #expect(read == expected)
        #expect(ends == 6)
        #expect(result.gaps.isEmpty)
    }

    @Test func `a search that stalls names the container`() async throws {
        RecordedCommands.current.respond { command in
            if command.extendsOnProgress == true { throw Failure(.timeout, "it was stopped") }
            return CommandResult(status: 0)
        }
        let result = try await LogSearcher(host: "kestrel").search(LogSearch(pattern: "a"), in: [Self.web])
        #expect(result.gaps == ["the search of site_web.1 did not finish: it made no progress for 60 s"])
    }

    @Test func `a search that runs out of time names the container`() async throws {
        let searcher = LogSearcher(host: "kestrel")
        RecordedCommands.current.respond { _ in CommandResult(status: 124) }
        let result = try await searcher.search(LogSearch(pattern: "a"), in: [Self.web])
        #expect(result.gaps == ["the search of site_web.1 did not finish: the time limit was reached"])
        #expect(result.remark == "no match was found in the part that was searched")
    }
}
