import Escaping

/// A script or settings file of the old server's administrator, which a scheduled command or a service uses.
struct OldScript: Equatable {
    let path: String
    let content: [UInt8]
    private(set) var owner = 0
    private(set) var group = 0
    /// The permissions without the right to write, as the script is mounted.
    private(set) var mode = 0o500
    let programs: [OldProgram]

    init?(_ path: String, on old: OldServer) {
        guard let content = old.bytes("cron-script", path) else { return nil }
        self.path = path
        self.content = content
        programs = old.lines("calls", path).compactMap { OldProgram($0, on: old) }
        let access = old.lines("access", path).first?.splitBytes(at: " ") ?? []
        guard access.count == 3, let permissions = Int(access[2], radix: 8) else { return }
        owner = Int(UInt32(access[0]) ?? 0)
        group = Int(UInt32(access[1]) ?? 0)
        mode = permissions & 0o555
    }

    /// Returns the scripts at some paths, followed by those that they name in turn.
    static func all(from paths: [String], on old: OldServer) -> [OldScript] {
        var scripts: [OldScript] = []
        var seen: Set<String> = []
        var pending = paths[...]
        while let path = pending.popFirst() {
            guard seen.insert(path).inserted, let script = OldScript(path, on: old) else { continue }
            scripts.append(script)
            pending += old.lines("named", path)
        }
        return scripts
    }

    var text: String { String(decoding: content, as: UTF8.self) }

    /// The text without the lines that are comments.
    var code: String {
        text.splitBytes(at: "\n").filter { !$0.drop(while: \.isWhitespace).hasPrefix("#") }.joined(separator: "\n")
    }

    /// The absolute paths in the code, each up to its first variable.
    var namedPaths: [String] {
        code.splitBytes(atAnyOf: " \t\n\"'=:;|").filter(Paths.isAbsolute).map {
            Paths.join("/", "." + $0.bytes(before: "$").bytes(before: "%"))
        }
    }
}
