import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

/// A home directory with a key and an estate, in which the real program runs. `TRIVET_BINARY` names another one, such as a released version.
struct OperatorMachine {
    static let key = "home/.config/trivet/age.key"
    static let estateText = "estate: tern\nhosts: { box: local }\n"
    private static let binary =
        ProcessInfo.processInfo.environment["TRIVET_BINARY"] ?? HostFile.parent(of: HostFile.followed("/proc/self/exe"))
        + "/trivet"

    let files: ScratchDirectory

    /// - Parameter initial: files by their paths, such as `wiki/compose.yaml`. In their texts, `@ROOT@` stands for the directory of all.
    init(_ initial: [String: String] = [:], stacks: String? = nil) async throws {
        files = try ScratchDirectory(["estate/trivet.yaml": Self.estateText])
        try await trivet("init").expect(0)
        if let stacks { try setStacks(stacks) }
        try files.write(initial.mapValues { $0.contains("@ROOT@") ? $0.replacing("@ROOT@", with: files.path) : $0 })
    }

    func setStacks(_ stacks: String) throws {
        try files.write(["estate/trivet.yaml": Self.estateText + "stacks: { \(stacks) }\n"])
    }

    /// A program without limits of its own ends at 4 GB or after two minutes.
    func trivet(_ arguments: String..., input: String? = nil) async throws -> CommandResult {
        let environment = ["HOME=\(files["home"])", "PATH=\(files["bin"]):/usr/bin:/bin"]
        let limited = ["prlimit", "--as=\(4 << 30)", "timeout", "120", Self.binary]
        return try await Shell.run(
            Command(
                "env",
                ["-i", "-C", files["estate"]] + environment + limited + arguments,
                input: input,
                timeout: 180
            )
        )
    }

    /// The files of the estate that have this text.
    func plainFiles(with text: String) async throws -> [String] {
        try await Shell.run(Command("grep", ["-rlF", "--", text, files["estate"]])).lines
    }

    var isUnchanged: Bool {
        files.text("estate/trivet.yaml") == Self.estateText && (try? FileSystem.names(in: files["estate/stacks"])) == []
    }

    static func compose(_ keys: String, _ rest: String = "") -> String {
        "services:\n  web: { image: a, \(keys) }\n\(rest)\n"
    }
}

extension CommandResult {
    @discardableResult
    func expect(_ wanted: Int32, saying words: String..., at place: SourceLocation = #_sourceLocation) -> CommandResult
    {
        let said = output + errors
        let missing = words.filter { !said.contains($0) }
        #expect(
            status == wanted,
            "\(status), without \(missing): \(said.suffix(1000))",
            sourceLocation: place
        )
        #expect(
            missing.isEmpty,
            "\(status), without \(missing): \(said.suffix(1000))",
            sourceLocation: place
        )
        return self
    }
}
