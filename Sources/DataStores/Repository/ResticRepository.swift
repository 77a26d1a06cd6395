import Engines
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Runs restic on one repository. Its errors go to the log at once, because it may retry a request for many minutes.
package struct ResticRepository: Sendable {
    /// Selects one snapshot.
    enum Backup {
        case id(String)
        case latest(BackupItem)

        var arguments: [String] {
            switch self {
            case .id(let id): [id]
            case .latest(let item): ["--tag", item.rawValue, "latest"]
            }
        }
    }

    private let program: String
    private let environment: [String: String]
    let log: JobLog

    package init(program: String, environment: [String: String] = [:], log: JobLog) {
        self.program = program
        self.environment = environment
        self.log = log
    }

    func command(_ arguments: [String]) -> Command { Command(program, arguments, environment: environment) }

    /// Returns the command that saves a file or directory under its own name, at the top level of a backup. Further
    /// options can be appended.
    func backup(of path: String, _ options: [String]) -> Command {
        // With `PWD`, restic sees the path as it is written here, even if it leads through a link.
        let entering: [String] = ["-C", Paths.directory(of: path), "PWD=\(Paths.directory(of: path))", program]
        let arguments: [String] = ["backup", "--json", "./\(Paths.name(of: path))"] + options
        return Command("env", entering + arguments, environment: environment)
    }

    /// Runs restic, and copies its output to the log.
    func run(_ arguments: [String]) async throws { try await log.follow(command(arguments)) }

    func output(of arguments: [String]) async throws -> String {
        var output: [UInt8] = []
        try await read(arguments) { output += $0 }
        return String(decoding: output, as: UTF8.self)
    }

    private func read(_ arguments: [String], onBytes: ([UInt8]) async throws -> Void) async throws {
        try JobFailure.check(await Shell.read(from: command(arguments), onError: log.say, onBytes: onBytes))
    }

    /// Lists the snapshots, newest first.
    func snapshots(of item: BackupItem? = nil) async throws -> [Restic.Snapshot] {
        let filter: [String] = item.map { ["--tag", $0.rawValue] } ?? []
        return try Restic.Snapshot.list(await output(of: ["snapshots", "--json", "--no-lock"] + filter))
    }

    /// Returns the number of bytes that a backup takes once it is restored.
    func size(of backup: Backup) async throws -> Int {
        let text = try await output(of: ["stats", "--json", "--no-lock", "--mode", "restore-size"] + backup.arguments)
        return try Restic.decode(Restic.Statistics.self, from: text).size
    }

    /// Streams a file from the top level of a backup.
    func read(_ file: String, of backup: Backup, onBytes: ([UInt8]) async throws -> Void) async throws {
        try await read(["dump"] + backup.arguments + ["/\(file)"], onBytes: onBytes)
    }

    /// Passes each entry of a backup to `onEntry`, and returns the snapshot's ID.
    ///
    /// - Parameter path: limits the entries to this one and those below it.
    @discardableResult
    func list(_ backup: Backup, below path: String? = nil, onEntry: (Restic.Entry) -> Void) async throws -> String {
        let filter: [String] = path.map { ["--recursive", $0] } ?? []
        var splitter = LineSplitter()
        var id: String?
        try await read(["ls", "--json"] + backup.arguments + filter) { bytes in
            for line in splitter.lines(in: bytes) where line.hasPrefix("{") {
                if id == nil {
                    id = try Restic.decode(Restic.Snapshot.self, from: line).id
                } else {
                    onEntry(try Restic.decode(Restic.Entry.self, from: line))
                }
            }
        }
        // restic 0.14 only warns if no snapshot matches.
        guard let id else { throw JobFailure("restic found no such backup") }
        return id
    }

    /// Verifies one thirtieth of the repository's data. The parts are counted from 0.
    func check(part: Int) async throws {
        try await awaitOthers()
        try await run(["check", "--read-data-subset=\(part + 1)/30"])
    }
}
