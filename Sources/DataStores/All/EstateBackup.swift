import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Backs up the estate's directory, each service's image with its digest, and the routes' rules.
struct EstateBackup {
    let context: JobContext

    func save() async throws {
        guard let estate = HostFile.read(BackupsSystem.estate) else {
            throw HostFile.systemFailure("reading \(BackupsSystem.estate)")
        }
        let docker = Docker.Client(deadline: .seconds(120))
        let services: [Docker.Service] = try await docker.get("/services", query: [])
        var files: [String: [UInt8]] = ["estate.json": estate]
        if services.isEmpty {
            // New hosts have no services before a restore, which needs the previous images and rules.
            files["running.json"] = try await previous("running.json") ?? Array("{}\n".utf8)
            files["rules.json"] = try await previous("rules.json") ?? []
        } else {
            files["running.json"] = Array(try StatusCoding.encoder().encode(Self.images(of: services)))
            files["rules.json"] = Array(try StatusCoding.encoder().encode(await StoredRules.read(from: docker).content))
        }
        try await context.withDirectory("/run/trivet/backup") {
            let folder = "/run/trivet/backup/estate"
            try HostFile.makeDirectory(folder, mode: 0o700)
            for (name, content) in files { try HostFile.write("\(folder)/\(name)", content, mode: "0600") }
            let options: [String] = ["--host", context.settings.estate, "--tag", "\(BackupItem(.estate))"]
            try await SnapshotMaking(context: context).run(context.repository.backup(of: folder, options))
        }
    }

    private static func images(of services: [Docker.Service]) -> [String: String] {
        var images: [String: String] = [:]
        for spec in services.map(\.spec) where spec.name != Docker.Anchor.name {
            images[spec.name] = spec.taskTemplate?.containerSpec?.image
            images[spec.name + BackupCommands.declaredSuffix] = spec.labels?[Labels.declaredImage]
        }
        return images
    }

    private func previous(_ file: String) async throws -> [UInt8]? {
        let words: [String] = ["dump", "--no-lock", "--tag", "\(BackupItem(.estate))", "latest", "/estate/\(file)"]
        let dump = try await Shell.run(context.repository.command(words).whileProgressing)
        return dump.succeeded ? Array(dump.output.utf8) : nil
    }
}
