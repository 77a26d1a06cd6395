import Estate
import Testing

struct BuildSectionTests {
    private static let built = "registry.internal:5000/site/web:source-unread"

    private func read(_ services: String, stack: String = "", more: String = "") -> CheckResult {
        let files = ["app/compose.yaml": "services:\n\(services)", "app/Dockerfile": "", "other/Dockerfile": ""]
        return checked(files, stack: "compose: app/compose.yaml, \(stack)", more: more)
    }

    @Test(arguments: [
        ("build: .", built), ("build: { context: . }", built), ("build: ., image: shop", built),
        ("build: ., image: me/shop, pull_policy: build", built), ("build: { dockerfile_inline: FROM a }", built),
        ("build: ., image: me/shop", "me/shop"), ("build: ., image: shop, pull_policy: always", "shop"),
        ("build: { ssh: [default] }, image: shop", "shop"), ("build: ./absent, image: shop", "shop"),
        ("build: ../other, image: shop", "shop"),
        ("build: { ssh: [default] }, image: 'registry.internal:5000/shop:2'", "registry.internal:5000/shop:2"),
    ])
    func `an image is built unless it can only be meant to be pulled`(keys: String, image: String) {
        let result = read("  web: { \(keys) }")
        #expect(result.faults == [])
        #expect(result.stacks.first?.services.map(\.image) == [image])
    }

    @Test func `services with the same section or the same image name share one build`() throws {
        let result = read("  web: { build: ., image: shop }\n  jobs: { build: ./ }\n  mail: { image: 'shop:latest' }")
        let stack = try #require(result.stacks.first)
        #expect(stack.builds?.map(\.image) == [Self.built])
        #expect(Set(stack.services.map(\.image)) == [Self.built])
    }

    @Test(arguments: [
        ("../other", "outside the stack's directory"), ("/etc", "outside the stack's directory"),
        ("{ dockerfile: ../other/Dockerfile }", "outside the stack's directory"), ("./absent", "no directory"),
        ("{ dockerfile: Other }", "no file `app/Other`"), ("'https://example.org/a.git#main'", "is an address"),
        ("{ network: host }", "cannot use the network"), ("{ additional_contexts: { a: /etc } }", "cannot build with"),
        ("{ taget: a }", "unknown key"), ("{ secrets: [npm] }", "no content for the secret"),
        ("[a]", "expected a single"),
    ])
    func `a section that cannot be built is refused with its line`(section: String, problem: String) {
        let faults = read("  web: { build: \(section) }").faults
        #expect(faults.contains { $0.problem.contains(problem) && $0.line == 2 }, "\(faults)")
    }

    @Test(arguments: [
        ("build: ./src", "build: { args: [A=1] }", "base/src"), ("build: { args: [A=1] }", "build: ./src", "src"),
        ("build: { args: [A=1] }", "build: { context: ./src }", "src"), ("build: { args: [A=1] }", "tty: true", ""),
    ])
    func `a context is relative to the file that names it`(base: String, own: String, context: String) throws {
        let result = checked([
            "compose.yaml": "services: { web: { extends: { file: base/compose.yaml, service: app }, \(own) } }",
            "base/compose.yaml": "services: { app: { \(base) } }",
            "Dockerfile": "", "src/Dockerfile": "", "base/Dockerfile": "", "base/src/Dockerfile": "",
        ])
        let build = try #require(result.stacks.first?.builds?.first, "\(result.faults)")
        #expect(build.context == context && build.arguments["A"] == "1")
    }

    @Test func `reads admits a context elsewhere, and an estate without a registry builds nothing`() {
        #expect(read("  web: { build: ../other }", stack: "reads: [app, other]").faults == [])
        #expect(
            read("  web: { build: . }", more: "registry: off").faults.first?.problem.contains("no registry") == true
        )
    }

    @Test func `a context with another stack's files needs reads`() {
        let files = [
            "a.yaml": "services: { web: { build: . } }", "b.yaml": "services: { db: { image: b } }", "Dockerfile": "",
        ]
        func faults(_ keys: String) -> [String] {
            checked(files, stack: "compose: b.yaml }, other: { compose: a.yaml, \(keys)").faults.map(\.problem)
        }
        #expect(faults("") == ["the context `.` contains the files of the stack `site`"])
        #expect(faults("reads: [.]") == [])
    }

    @Test func `arguments take the stack's variables, but no secret`() throws {
        let variables = "env: { MODE: fast, KEY: !secret key }"
        let result = read("  web: { build: { args: [A=b c, MODE, UNSET], target: live } }", stack: variables)
        let build = try #require(result.stacks.first?.builds?.first)
        #expect(build.arguments == ["A": "b c", "MODE": "fast"])
        #expect(build.options == ["--target=live"])
        let faults = read("  web: { build: { args: ['LD_PRELOAD=a:${KEY}'] } }", stack: variables).faults
        #expect(faults.first?.problem.contains("contains a secret") == true)
    }

    @Test func `the owner and mode of a build's secret are ignored with a note`() {
        let service = "  web: { build: { secrets: [{ source: npm, uid: '103', gid: '103', mode: 0440 }] } }"
        let result = read("\(service)\nsecrets: { npm: { file: ./compose.yaml } }")
        #expect(result.faults == [])
        #expect(result.stacks.first?.builds?.first?.secrets["npm"] != nil)
        let notes = result.notes.filter { $0.text.contains("RUN --mount=type=secret") }
        #expect(notes.count == 3)
    }
}
