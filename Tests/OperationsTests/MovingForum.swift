import Hosts
import Planning
import Synchronization
import TestSupport

@testable import Migration
@testable import Operations

/// The move of `forum` with its database and one directory, between two real MariaDB servers and with real rsync.
final class MovingForum: Sendable {
    let pair: DatabasePair
    private let messages = Mutex<[String]>([])

    init(_ pair: DatabasePair) throws {
        self.pair = pair
        try pair.files.write(["www/index": "first"])
        try HostFile.makeDirectory(pair.files["storage/volumes/pages"])
    }

    var said: String { messages.withLock { $0.joined(separator: "\n") } }

    func target(back: Bool = false, accepting name: String = "") -> TargetGuard {
        var folder = MovePlan.Folder(path: pair.files["www"], volume: "pages")
        folder.excluded = ["logs/access.log"]
        var databases = pair.move
        databases.sql.context.request.isBack = back
        databases.sql.context.request.accepted = [name]
        databases.sql.context.request.plan.folders = [folder]
        databases.sql.context.send = { _ in "{}" }
        databases.sql.context.say = { line in self.messages.withLock { $0.append(line) } }
        let files = MovedFiles(context: databases.sql.context, storage: pair.files["storage"])
        return TargetGuard(files: files, databases: databases)
    }

    /// Copies the data and makes the move final.
    ///
    /// - Parameter isRecorded: false for a move by version 0.2.0, which stored no record in the estate.
    func move(back: Bool = false, isRecorded: Bool = true) async throws {
        let target = target(back: back)
        try await target.copy()
        try await target.copyFinalChanges()
        try await pair.call(back ? "start" : "switch")
        if !isRecorded { try await shell("rm ./*.record") }
    }

    @discardableResult
    func shell(_ script: String) async throws -> [String] {
        try await Shell.check(Command("sh", ["-ec", "cd \(pair.files.path); \(script)"])).lines
    }

    func keptDatabases(on server: LocalMariaDB) async throws -> [String] {
        try await pair.run("SHOW DATABASES LIKE 'forum_replaced%'", on: server)
    }
}
