import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

extension TestLab {
    func copies() async throws -> [CopyStatus] {
        try StatusCoding.decoder().decode(
            [CopyStatus].self,
            from: Data(try await succeed("copy", "--format", "json").output.utf8)
        )
    }

    /// Runs `body` with the address of a copy, while `trivet copy` forwards a port to it.
    func visitingCopy(of stack: String, _ body: (String) async throws -> Void) async throws {
        _ = try await during("copy", stack, "--port", "18080") { running in
            try await eventually("the copy is open", within: .seconds(30)) {
                running.words.contains(".localhost:18080/")
            }
            let address = try #require(
                running.words.split(whereSeparator: \.isWhitespace).first { $0.hasPrefix("http://") }
            )
            let outcome = await Result.of { try await body(String(address)) }
            try await running.send("INT")
            try outcome.get()
        }
    }

    func awaitNoCopy(on host: String) async throws {
        let traces = """
            ls -A /var/lib/trivet/copies /var/lib/docker/trivet-copies 2> /dev/null | grep -v '^/\\|^$'
            docker service ls -q --filter label=trivet.rehearsal; docker network ls -q --filter label=trivet.rehearsal
            grep trivet/copies /proc/mounts; ls /srv/trivet/volumes/.snap | grep ^copy-; true
            """
        try await eventually("nothing is left of the copy", within: .seconds(120), every: .seconds(2)) {
            try await on(host, traces).lines.isEmpty
        } orSaying: {
            (try? await on(host, traces).words) ?? ""
        }
    }
}

extension EndToEnd.Copies {
    private static let uploads = "/usr/share/wordpress/wp-content/uploads"
    private static let title = "SELECT option_value FROM wp_options WHERE option_name = 'blogname'"

    @Test func `a copy has the stack's files and rows, reaches nothing live, and leaves nothing behind`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.succeed("exec", "blog_web", "--", "sh", "-c", "echo live > \(Self.uploads)/note")
        try await lab.succeed("copy", "blog", "--detach", "--format", "json").says("its pages respond")
        let host = try #require(try await lab.copies().first).host
        try await lab.succeed("status").says("blog-copy", "all is well")

        let change = "UPDATE wp_options SET option_value = 'Only in the copy' WHERE option_name = 'blogname'"
        try await lab.succeed("db", "shell", "blog", "--copy", "blog", input: change)
        let rewrite = "cat \(Self.uploads)/note; echo changed > \(Self.uploads)/note"
        try await lab.succeed("exec", "blog-copy_web", "--", "sh", "-c", rewrite).says("live")
        try await lab.visitingCopy(of: "blog") { address in
            let page = try await Shell.check(Command("curl", ["-sfL", "--noproxy", "*", address]))
            page.says("Only in the copy", "\(address)wp-").doesNotSay("//blog.weather.example/")
            let guessed = ["-s", "--noproxy", "*", "http://blog.weather.example.localhost:18080/"]
            try await Shell.check(Command("curl", guessed)).says("not a part of the copy")
        }
        try await lab.succeed("logs", "blog-copy").says("GET /")
        try await lab.succeed("db", "shell", "blog", input: Self.title).says("Notes from the roof")
        try await lab.succeed("exec", "blog_web", "--", "cat", "\(Self.uploads)/note").says("live")

        let places = try [
            "10.77.255.1:80", "\(lab.host(host).private):3307", "\(lab.host(host).private):80", "\(lab.internet):53",
        ]
        let probe =
            #"foreach (array_slice($argv, 1) as $place) echo @fsockopen($place, -1, $n, $m, 2) ? "open\n" : "closed\n";"#
        let tried = try await lab.run(
            ["exec", "blog-copy_web", "--", "php", "-r", probe] + places + ["blog.weather.example:443"]
        )
        #expect(tried.lines == Array(repeating: "closed", count: 5))

        try await lab.succeed("copy", "blog", "--remove")
        try await lab.awaitNoCopy(on: host)
        try await lab.succeed("exec", "blog_web", "--", "rm", "\(Self.uploads)/note")
    }

    @Test func `a broken image fails only in the copy, and a copy whose job is killed is removed`() async throws {
        let lab = try await Labs.shared.weather()
        let image = "\(TestLab.images)/weather/blog:broken"
        try await lab.push(
            image,
            from: "\(TestLab.images)/weather/blog:1",
            "ENTRYPOINT echo the migration has failed; exit 3"
        )
        try await lab.succeed("copy", "almanac", "--detach")
        try await lab.succeed("copy", "blog", "--detach")
        try await lab.trivet("copy", "blog", "--image", image, "--database", "blog", "--yes", "--detach").expect(1)
            .says("exit code 3", "the migration has failed")
        try await lab.succeed("status").says("failing", "all is well")
        let copies = try await lab.copies()
        for copy in copies { try await lab.on(copy.host, "systemctl kill -s KILL trivet-copy-\(copy.name)").expect(0) }
        for copy in copies { try await lab.awaitNoCopy(on: copy.host) }
        #expect(try await lab.copies().isEmpty)
    }

    @Test func `a deleted file and its volume return from an automatic snapshot, which visitors cannot read`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let volume = "/srv/trivet/volumes/blog_uploads"
        try await lab.on("kestrel", "mkdir -p \(volume)/past && echo precious > \(volume)/past/note").expect(0)
        // The agents make a snapshot at once if there is none.
        for name in try await lab.on("kestrel", "ls /srv/trivet/volumes/.snap | grep ^auto-").lines {
            try await lab.succeed("volume", "snapshot", "blog_uploads", "--remove", name)
        }
        try await eventually("there is a new snapshot", within: .seconds(60), every: .seconds(1)) {
            try await lab.succeed("volume", "snapshots", "blog_uploads").output.contains("auto-")
        }
        try await lab.on("kestrel", "rm \(volume)/past/note").expect(0)
        let inner = try #require(try await lab.on("kestrel", "ls \(volume)/.snap | grep ^_auto-").lines.first)
        let path = "/wp-content/uploads/.snap/\(inner)/past/note"
        #expect(
            try await lab.ask("blog.weather.example", path: path, edge: "kestrel").body == "Snapshots are not served.\n"
        )

        try await lab.succeed("restore", "blog_uploads/past/note", "--at", "0s", "--replace", "--yes").says("snapshot")
        try await lab.succeed("restore", "blog_uploads", "--at", "0s", "--as", "uploads_then", "--yes")
        #expect(
            try await lab.on("merlin", "cat \(volume)/past/note \(volume)/../uploads_then/past/note").lines == [
                "precious", "precious",
            ]
        )
        try await lab.succeed("storage").says("1 automatic")
        try await lab.succeed("volume", "remove", "uploads_then", "--yes")
        try await lab.on("kestrel", "rm -r \(volume)/past").expect(0)
    }
}
