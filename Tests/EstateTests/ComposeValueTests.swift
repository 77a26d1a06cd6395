import Estate
import FoundationEssentials
import Testing

@Suite struct `Values on their way to Swarm` {
    private let estate = Estate(name: "x", hosts: [Host(name: "box", ssh: .local, address: "127.0.0.1")])

    private func read(
        _ service: String,
        _ others: String = "",
        files: [String: String] = [:],
        contents: [String: [UInt8]] = [:],
        environment: [String: String] = [:],
        secrets: [String: Secret] = [:]
    ) -> ComposeResult {
        let values =
            environment.map { EnvironmentValue(name: $0.key, value: .text($0.value)) }
            + secrets.map { EnvironmentValue(name: $0.key.uppercased(), value: .secret(SecretReference($0.key))) }
        let compose = "services:\n  web: { image: nginx, \(service) }\n\(others)\n"
        return ComposeReader.read(
            stack: StackSpec(name: "site", compose: "compose.yaml", environment: values),
            of: estate,
            files: FileSource(files.merging(["compose.yaml": compose]) { $1 }).below(contents: contents),
            secrets: secrets
        )
    }

    private func lines(_ reading: ComposeResult) -> [String] {
        (reading.stack?.text.reveal() ?? "").split(separator: "\n").map { String($0.drop { $0 == " " }) }
    }

    @Test func `an env file resolves variables from the project, then environment, then earlier files`() {
        let files = [
            "a.env": "DOMAIN=weather.example\nLEVEL=file\n", "b.env": "A=https://www.${DOMAIN}/\nB=$LEVEL$OWN\n",
        ]
        let service = "env_file: [a.env, b.env], environment: { OWN: own }"
        let written = lines(read(service, files: files, environment: ["LEVEL": "project"]))
        #expect(written.contains(#"A: "https://www.weather.example/""#))
        #expect(written.contains("B: projectown"))
    }

    @Test func `the estate's variables override the dotenv file, even in its own references`() {
        let reading = read("user: $B", files: [".env": "A=file\nB=$A\n"], environment: ["A": "estate"])
        #expect(lines(reading).contains("user: estate"))
    }

    @Test func `the project's name is the stack's unless something sets it`() {
        #expect(lines(read("user: $COMPOSE_PROJECT_NAME")).contains("user: site"))
        let set = read("user: $COMPOSE_PROJECT_NAME", files: [".env": "COMPOSE_PROJECT_NAME=blog"])
        #expect(lines(set).contains("user: blog"))
    }

    @Test(arguments: [("live", true), ("test, live", true), ("*", true), ("test", false), ("", false)])
    func `a service with a profile is deployed where its profile is asked for`(asked: String, isThere: Bool) {
        let feed = "  feed: { image: nginx, profiles: [live] }"
        let stack = read("tty: true", feed, files: [".env": "COMPOSE_PROFILES=\(asked)"]).stack
        #expect(stack?.services.map(\.name).contains("feed") == isThere)
    }

    @Test(arguments: [
        ("{{ .Title }}", #"{{"{{"}} .Title }}"#), ("{{{body}}}", #"{{"{{"}}{body}}}"#), ("{{", #"{{"{{"}}"#),
        ("{{.Node.Hostname}}", "{{.Node.Hostname}}"), (#"{{"{{"}} .Title }}"#, #"{{"{{"}} .Title }}"#),
        ("{{ .Title }} {{.Task.Slot}}", #"{{"{{"}} .Title }} {{.Task.Slot}}"#),
        ("{{if .Task.Slot}}a{{else}}b{{end}}", "{{if .Task.Slot}}a{{else}}b{{end}}"),
        ("{{if .A}}a{{end}}", #"{{"{{"}}if .A}}a{{"{{"}}end}}"#), ("}} {", "}} {"),
    ])
    func `braces in environment reach the program, and Swarm's own templates reach Swarm`(text: String, sent: String) {
        let quoted = sent.replacing("\"", with: "\\\"")
        #expect(lines(read("environment: { A: '\(text)' }")).contains("A: \"\(quoted)\""))
        let secret = read("environment: { A: $TOKEN }", secrets: ["token": Secret(text)])
        #expect(lines(secret).contains("A: \"\(quoted)\""))
        #expect(secret.stack?.text.shown.contains("[secret token]") == true)
    }

    @Test(arguments: [
        ("'bot --to #storm --every 5m'", ##"bot --to \\#storm --every 5m"##),
        (##"'a #b "#c" d#e'"##, ##"a \\#b \"#c\" d#e"##), ("'bot $TOKEN'", ##"bot \\#word"##),
    ])
    func `a hash in a command begins no comment`(written: String, sent: String) {
        let reading = read("command: \(written)", secrets: ["token": Secret("#word")])
        #expect(lines(reading).contains("command: \"\(sent)\""))
    }

    @Test func `an empty entry point makes the command the entry point`() {
        #expect(lines(read("entrypoint: '', command: import /data")).contains("entrypoint: \"import /data\""))
        #expect(read("entrypoint: []").faults.count == 1)
    }

    /// The digests are those of earlier versions. With other ones, an upgrade would restart the services.
    static let exactFiles: [([UInt8], String)] = [
        ([0x30, 0x82, 0, 0xff, 0xfe, 0x0d, 0x0a], "beef228f5b49"),
        ([0xef, 0xbb, 0xbf, 0x61, 0x0d, 0x0a], "ea3948106c12"),
    ]

    @Test(arguments: exactFiles)
    func `secrets and mounted files keep their exact bytes and their names`(bytes: [UInt8], digest: String) throws {
        let keys = "secrets: [key], volumes: ['./key:/key:ro']"
        let reading = read(keys, "secrets: { key: { file: ./key } }", contents: ["key": bytes])
        let stack = try #require(reading.stack)
        #expect(stack.attachments.map(\.path) == ["configs/key_\(digest)", "secrets/key"])
        let names: [String] = lines(reading).filter { $0.contains("site_key_\(digest)") }
        #expect(names.count == 2)
        let sent = try JSONEncoder().encode(stack.attachments)
        for attachment in try JSONDecoder().decode([Stack.Attachment].self, from: sent) {
            #expect(attachment.content.revealBytes() == bytes)
        }
    }

    @Test func `a file that a backup or a secret stores keeps its exact bytes`() {
        let stored = "\u{0}bytes\u{0}bl\u{e5}"
        let latin1: [UInt8] = [0x62, 0x6c, 0xe5]
        #expect(StoredFile.encode(latin1) == stored)
        #expect(SealedText(secret: "script", Secret(stored)).revealBytes() == latin1)
        #expect(StoredFile.encode(Array("häfen\r\n".utf8)) == "häfen\r\n")
        #expect(StoredFile.decode(StoredFile.encode(Array(stored.utf8))) == Array(stored.utf8))
    }

    @Test(arguments: [
        ("secrets", 0, false), ("secrets", 511_999, true), ("secrets", 512_000, false), ("configs", 512_000, true),
        ("configs", 1_024_000, false),
    ])
    func `an empty or oversized secret or config is an error at its line`(kind: String, size: Int, isRight: Bool) {
        let reading = read(
            "tty: true",
            "\(kind): { key: { file: key } }",
            files: ["key": String(repeating: "a", count: size)]
        )
        #expect(reading.faults.map(\.line) == (isRight ? [] : [3]))
    }

    @Test func `a config's name changes with its template driver`() {
        let names = ["", ", template_driver: golang"].map { driver in
            lines(read("tty: true", "configs: { a: { content: b\(driver) } }")).first { $0.hasPrefix("name: ") }
        }
        #expect(names[0] != nil)
        #expect(names[0] != names[1])
    }

    static let otherEncodings: [[UInt8]] = [[0xff, 0xfe, 0x41, 0, 0x3d, 0, 0xe5, 0], [0x41, 0x3d, 0xe5]]

    @Test(arguments: otherEncodings)
    func `a text in UTF-16 or Latin-1 is refused with the cause and the remedy`(bytes: [UInt8]) {
        let faults = read("env_file: a.env", contents: ["a.env": bytes]).faults
        #expect(faults.map(\.problem) == ["`a.env` is not UTF-8 text"])
        #expect(faults.map(\.remedy) == ["save it as UTF-8 instead of UTF-16 or Latin-1"])
    }

    @Test func `link names and container names become aliases if a service refers to them`() {
        let others =
            "  db: { image: mariadb }\n  cache: { image: redis, container_name: site-cache }\n  app: { image: a, container_name: shop }"
        let settings =
            "links: ['db:database'], environment: { CACHE: 'redis://u:p@site-cache:6379/0', MYSQL_DATABASE: shop }"
        let written = lines(read(settings, others))
        #expect(written.filter { $0.hasPrefix("- ") } == ["- site-cache", "- database"])
    }

    @Test(arguments: [
        (
            "labels: ['traefik.http.routers.a.rule=Host(`a.example`)', 'traefik.http.services.a.loadbalancer.server.port=3000']",
            "a.example: web:3000"
        ),
        ("environment: ['TZ=\"Europe/Stockholm\"']", "the quotes are part of the value"),
        ("environment: ['CACHE:6379']", "use `CACHE=…`"),
        (
            "deploy: { placement: { constraints: [node.labels.disk == old] } }",
            "no host in the estate file satisfies this constraint"
        ),
        ("deploy: { placement: { constraints: [node.labels.disk==big] } }", "`labels: { disk: big }`"),
    ])
    func `a valid but probably unintended setting gets a note`(service: String, words: String) {
        let reading = read(service)
        #expect(reading.faults.isEmpty, "\(reading.notes)")
        #expect(reading.notes.contains { $0.text.contains(words) }, "\(reading.notes)")
    }

    @Test func `a volume with Docker's own driver keeps its files, and a note says where`() {
        let reading = read("volumes: ['a:/a']", "volumes: { a: { driver: local } }")
        #expect(reading.stack?.volumes == [])
        #expect(reading.notes.contains { $0.text.contains("on one host") })
        let bind = "volumes: { a: { driver_opts: { type: none, o: bind, device: ./pages } } }"
        #expect(read("volumes: ['a:/a']", bind).faults.map(\.line) == [3])
    }

    @Test(arguments: [
        ("replicas: 2", "use `deploy: { replicas: … }`"),
        ("deploy: { restart: always }", "did you mean `restart_policy`?"),
        ("deploy: { resources: { reservations: { devices: [] } } }", "outside the cluster"),
        ("ports: !unset []", "use a list of ports"), ("ports: ['8100-8110:80']", "use one of them"),
        ("network_mode: none", "internal: true"), ("command: 'sh -c \"nginx'", "close the quote"),
        ("\u{a0}restart: always", "non-breaking spaces"),
        ("user: $_SERVER", "`$$_SERVER`"),
    ])
    func `a fault says what to write instead`(service: String, words: String) {
        let faults = read(service).faults
        #expect(faults.count == 1, "\(faults)")
        #expect(faults.allSatisfy { $0.remedy.contains(words) }, "\(faults)")
    }

    @Test(arguments: [
        ("ports: ['5353:53/UDP']", "protocol: udp"), ("extra_hosts: ['db=[::1]']", "- \"db:::1\""),
        ("user: 'a$$ ^ok$'", "user: \"a$$ ^ok$$\""), ("deploy: { x-owner: ann }", "tty: true"),
    ])
    func `unusual syntax that Compose accepts is accepted`(service: String, line: String) {
        #expect(lines(read("\(service), tty: true")).contains(line))
    }
}
