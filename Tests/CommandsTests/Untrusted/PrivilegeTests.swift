import Planning
import TestSupport
import Testing

@Suite struct `Untrusted privileges` {
    private typealias Machine = OperatorMachine

    @Test(arguments: [
        (Machine.compose("volumes: ['/var/run/docker.sock:/s:ro']"), "the Docker socket"),
        (Machine.compose("volumes: ['/etc/../../run/:/s']"), "the Docker socket"),
        (Machine.compose("volumes: ['/:/host']"), "the host path / (writable)"),
        (Machine.compose("cap_add: [cap_sys_admin]"), "the capability SYS_ADMIN"),
        (Machine.compose("network_mode: host"), "the host's network"),
        (Machine.compose("networks: [a]", "networks: { a: { external: true, name: host } }"), "the host's network"),
        (Machine.compose("", "networks: { default: { name: shop_default } }"), "the external network shop_default"),
        (
            Machine.compose("volumes: ['a:/a']", "volumes: { a: { driver_opts: { o: bind, device: /etc } } }"),
            "the host path /etc"
        ),
        (
            Machine.compose("volumes: ['a:/a']", "volumes: { a: { driver_opts: { type: ext4, device: /dev/sda } } }"),
            "from /dev/sda"
        ),
        (
            Machine.compose("volumes: ['a:/a']", "volumes: { a: { name: wiki_db_data } }"),
            "the external volume wiki_db_data"
        ),
        (Machine.compose("secrets: [wiki_a]", "secrets: { wiki_a: { external: true } }"), "the external secret wiki_a"),
        (Machine.compose("logging: { driver: syslog }"), "the log driver syslog"),
    ])
    func `are listed by add, which adds nothing until the operator agrees`(compose: String, words: String) async throws
    {
        let machine = try await Machine(["wiki/compose.yaml": compose])
        try await machine.trivet("add", "../wiki").expect(4, saying: words, "--yes")
        #expect(machine.isUnchanged)
        try await machine.trivet("add", "../wiki", "--yes", "--format", "json").expect(
            0,
            saying: words,
            #""privilege""#
        )
    }

    @Test func `include a secret of the estate whose name the stack has guessed`() async throws {
        let machine = try await Machine(
            ["wiki/compose.yaml": Machine.compose("command: $PASSWORD"), "estate/shop.yaml": Machine.compose("")],
            stacks: "shop: { compose: shop.yaml, env: { A: !secret wiki-password } }"
        )
        try await machine.trivet("secret", "set", "wiki-password", input: "of-the-shop").expect(0)
        try await machine.trivet("add", "../wiki").expect(4, saying: "the secret wiki-password, which the estate uses")
    }

    @Test func `do not hide behind secrets whose values the source has chosen`() async throws {
        let machine = try await Machine(["wiki/.env.example": "API_KEY=device\nAPI_TOKEN=run/docker.sock"])
        func add(_ compose: String) async throws -> CommandResult {
            try machine.files.write(["wiki/compose.yaml": compose])
            return try await machine.trivet("add", "../wiki")
        }
        for key in ["${trivet:API_KEY}", #"dev\U000F0000\U000F0001ice"#] {
            try await add(
                Machine.compose("volumes: ['a:/a']", "volumes: { a: { driver_opts: { o: bind, \"\(key)\": /etc } } }")
            )
            .expect(2, saying: "contains a secret")
        }
        try await add(Machine.compose("volumes: ['/$API_TOKEN:/a']")).expect(
            4,
            saying: "the Docker socket, through /[secret"
        )
        // The two halves of a secret's mark must not swallow the `read_only` between them.
        try await add(Machine.compose(#"hostname: "\U000F0000", read_only: true, user: "\U000F0001""#)).expect(0)
        try await machine.trivet("check", "--show", "wiki").expect(0, saying: "read_only: true")
    }

    @Test func `do not include a stack's own parts, or the host's time zone`() async throws {
        let compose = Machine.compose(
            "volumes: ['a:/a', './b:/b', /c, '/etc/localtime:/etc/localtime:ro'], networks: [a], configs: [a], cap_drop: [ALL]",
            "volumes: { a: }\nnetworks: { a: }\nconfigs: { a: { name: own, content: a } }"
        )
        let machine = try await Machine(["wiki/compose.yaml": compose])
        #expect(try await !machine.trivet("add", "../wiki").expect(0).errors.contains("privilege"))
    }

    @Test func `cannot come from Trivet's own labels`() async throws {
        let compose = Machine.compose(
            "deploy: { labels: { trivet.routes: 'blog.example:80' } }, labels: ['${A:-trivet}.run=1']",
            "configs: { a: { content: a, labels: [trivet.updates] } }\nvolumes: { a: { labels: [trivet.a] } }"
        )
        let machine = try await Machine(["estate/compose.yaml": compose], stacks: "wiki: { compose: compose.yaml }")
        try await machine.trivet("check").expect(
            2,
            saying: "`trivet.routes` is reserved",
            "trivet.run",
            "trivet.updates",
            "4 errors"
        )
    }
}
