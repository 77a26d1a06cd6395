@testable import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import Operations
@testable import Workspace

@Suite(.patientTimeouts) struct `An image of one's own` {
    private static let estate = Estate(name: "x", hosts: [Host(name: "box", ssh: .local, address: "127.0.0.1")])

    @Test(arguments: [
        ("node_modules", "node_modules/a/b", true), ("node_modules", "web/node_modules", false),
        ("**/node_modules/", "web/node_modules/a", true), ("/build", "build", true), ("*.log", "a.log", true),
        ("*.log", "logs/a.log", false), ("**.log", "logs/a.log", true), ("logs/**", "logs/a", true),
        ("logs/**", "logs", false), ("a?c/[^x]", "abc/d", true), ("a?c/[^x]", "abc/x", false),
        ("# a comment\n\n  ./a  \n", "a", true), (".", "a", false), ("*\n!src", "src/main.c", false),
        ("*\n!src\nsrc/*.o", "src/main.o", true), ("*\n! src", "other", true), (".*", ".env", true),
    ])
    func `is built without what .dockerignore names`(rules: String, path: String, isOut: Bool) {
        #expect(IgnoreRules(rules).excludesPath(path.split(separator: "/").map(String.init)) == isOut)
    }

    @Test(arguments: [
        ("data\n!.env.example", false), ("data\n!data/kept", true), ("data\n!*/kept", true), ("data\n!**/kept", true),
        ("!data/kept\ndata", false), ("data\n!other/**", false), ("data", false),
    ])
    func `is searched for in an ignored directory only if an exception leads there`(rules: String, isEntered: Bool) {
        #expect(IgnoreRules(rules).mayInclude(below: ["data"]) == isEntered)
    }

    @Test(arguments: [("data\n!**/kept", true), ("other", false)])
    func `needs no access to an ignored directory`(rules: String, isBuilt: Bool) async throws {
        try await Folder.with { folder in
            try folder.write("Dockerfile", "FROM scratch\n")
            try folder.write(".dockerignore", rules)
            // Permissions do not stop root, but nobody can open a path of this length.
            let deep = String(repeating: "/" + String(repeating: "d", count: 200), count: 25)
            try await Shell.check(Command("mkdir", ["-p", "\(folder.path)/data\(deep)"]))
            let context = try? BuildSource(folder.path, file: nil).context(neverSending: [])
            #expect((context != nil) == isBuilt)
            try await Shell.check(Command("rm", ["-r", "\(folder.path)/data"]))
        }
    }

    @Test func `is built from a directory as tar unpacks it, without the estate's own files`() async throws {
        try await Folder.with { folder in
            let long = String(repeating: "long", count: 30)
            try folder.write("app/Dockerfile", "FROM scratch\n")
            try folder.write("app/.dockerignore", "out\n!out/kept\n")
            try folder.write("app/\(long)/\(long)", String(repeating: "x", count: 1000))
            for name in ["out/kept", "out/gone", "secrets.yaml.age", "empty"] { try folder.write("app/\(name)", "") }
            try FileManager.default.createSymbolicLink(atPath: "\(folder.path)/app/link", withDestinationPath: long)
            let source = try BuildSource("\(folder.path)/app", file: nil)
            let context = try source.context(neverSending: ["\(folder.path)/app/secrets.yaml.age"])
            #expect(context.own == ["secrets.yaml.age"])
            #expect(context.size == 1000 + 13 + 14)

            let archive = Archive(source.entries(login: "{}") + context.entries)
            var bytes: [UInt8] = []
            while let piece = try await archive.next() { bytes += piece }
            #expect(bytes.count == archive.size)
            try Data(bytes).write(to: URL(filePath: "\(folder.path)/tar"))
            let unpack =
                "mkdir new && tar -xf tar -C new && diff -r app new/context; find new/docker new/recipe -type f"
            let result = try await Shell.run(Command("sh", ["-c", "cd \(folder.path) && LC_ALL=C \(unpack) | sort"]))
            #expect(
                result.output == """
                    Only in app/out: gone
                    Only in app: secrets.yaml.age
                    new/docker/config.json
                    new/recipe/Dockerfile
                    new/recipe/Dockerfile.dockerignore

                    """
            )
            #expect(result.errors == "")
        }
    }

    @Test(arguments: [8_589_934_591, 8_589_934_592, 1_234_567_890_123])
    func `can include a file of 8 GiB or more, whose size tar reads from the header`(size: Int) async throws {
        try await Folder.with { folder in
            let entry = ArchiveEntry(name: "large", content: .file(at: "large", size: size))
            try Data(entry.head).write(to: URL(filePath: "\(folder.path)/tar"))
            // tar lists the entry before it misses the content.
            let listing = try await Shell.run(Command("tar", ["-tvf", "\(folder.path)/tar"]))
            #expect(listing.output.contains(" \(size) "))
        }
    }

    @Test func `is not built from a file that became shorter while it was sent`() async throws {
        try await Folder.with { folder in
            try folder.write("a", "much")
            let archive = Archive([ArchiveEntry(name: "a", content: .file(at: "\(folder.path)/a", size: 5))])
            await #expect(throws: Failure.self) { while try await archive.next() != nil {} }
        }
    }

    @Test(arguments: ["Dockerfile", ".dockerignore", "Dockerfile.dockerignore"])
    func `is not built with a file that links out of its directory`(name: String) async throws {
        try await Folder.with { folder in
            for file in ["private", "app/Dockerfile", "app/deploy/shared"] { try folder.write(file, "# \(file)\n") }
            let directory = "\(folder.path)/app"
            try await Shell.check(Command("ln", ["-sf", "deploy/shared", "\(directory)/\(name)"]))
            _ = try BuildSource(directory, file: nil)
            try await Shell.check(Command("ln", ["-sf", "../private", "\(directory)/\(name)"]))
            #expect(throws: Failure.self) { try BuildSource(directory, file: nil) }
        }
    }

    @Test(arguments: [
        ("Unknown flag: link", true), ("unexpected key 'env' in 'env=TOKEN'", true), ("exit code: 1", false),
    ])
    func `is told of a newer parser if the host's does not know its syntax`(error: String, isTold: Bool) {
        #expect(ImageDelivery.remedy(forBuildError: error).contains("# syntax=") == isTold)
    }

    @Test func `needs a directory with a Dockerfile, and is named after the directory`() async throws {
        try await Folder.with { folder in
            try folder.write("My App_/deploy/web.Dockerfile", "FROM scratch\n")
            let directory = "\(folder.path)/My App_"
            #expect(throws: Failure.self) { try BuildSource("\(folder.path)/none", file: nil) }
            #expect(throws: Failure.self) { try BuildSource(directory, file: nil) }
            let source = try BuildSource(directory, file: "deploy/web.Dockerfile")
            #expect(source.name == "web.Dockerfile")
            #expect(source.imageName == "my-app")
        }
    }

    @Test(arguments: [
        ("site/web:1", "registry.internal:5000/site/web:1"),
        ("registry.internal:5000/site", "registry.internal:5000/site"),
        ("Site", nil), ("site@sha256:\(String(repeating: "a", count: 64))", nil), ("ghcr.io/me/site", nil),
        ("localhost/site", nil),
    ])
    func `has a name in the estate's registry`(text: String, name: String?) {
        #expect((try? OwnImage(text, in: Self.estate))?.name == name)
        var without = Self.estate
        without.registry = nil
        #expect(throws: OwnImage.InvalidName.noRegistry) { try OwnImage(text, in: without) }
    }

    @Test(arguments: [
        ("site:1", "site:1"), ("localhost/site", "site"), ("docker.io/library/nginx:1", "nginx:1"),
        ("ghcr.io/me/site", "me/site"), ("me/site", "me/site"),
        ("registry.internal:5000/a", "registry.internal:5000/a"),
    ])
    func `of this machine's Docker or Podman keeps its name without the registry`(image: String, name: String) {
        #expect(LocalImage.plainName(of: image, own: "registry.internal:5000") == name)
    }

    @Test func `is followed by the command that deploys the stacks that use it`() {
        let compose = "services: { web: { image: 'registry.internal:5000/site' } }"
        let stack = ComposeReader.read(
            stack: StackSpec(name: "shop", compose: "c"),
            of: Self.estate,
            files: FileSource(["c": compose]),
            secrets: [:]
        ).stack
        let stacks = [stack].compactMap(\.self)
        #expect(PushedImage.next("registry.internal:5000/site:latest", stacks: stacks) == "trivet deploy shop")
        #expect(PushedImage.next("registry.internal:5000/site:2", stacks: stacks).contains("deploy STACK"))
        var service = Stack.Service(name: "web", image: "site:1", replicas: 1, configuration: "")
        service.tags = TagRange("x")
        let blog = Stack(name: "blog", text: "", services: [service])
        #expect(PushedImage.next("site:2", stacks: [blog]) == "trivet update blog --check")
    }
}

/// A directory of a test's own.
struct Folder {
    let path: String

    static func with(_ body: (Folder) async throws -> Void) async throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "trivet-image-\(UUID().uuidString)").path
        try HostFile.makeDirectory(path)
        defer { try? FileManager.default.removeItem(atPath: path) }
        try await body(Folder(path: HostFile.followed(path)))
    }

    func write(_ name: String, _ text: String) throws {
        try HostFile.makeDirectory(HostFile.parent(of: "\(path)/\(name)"))
        try Data(text.utf8).write(to: URL(filePath: "\(path)/\(name)"))
    }
}
