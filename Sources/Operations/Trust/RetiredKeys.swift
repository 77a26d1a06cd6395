import Escaping
import Estate
import Planning
import Systems

/// The hashes of the login keys and backup passwords that rotations have replaced. The hosts keep them, so that a
/// checkout with outdated secrets cannot install them again. The list is never trimmed.
struct RetiredKeys: Sendable {
    static let path = "/var/lib/trivet/retired-keys"
    static let backupPasswordPath = "\(BackupsSystem.directory)/password"
    /// The name of the shell scripts in process listings.
    static let scriptName = "trivet-retired-keys"
    private static let record = ReplicatedRecord<Set<String>>(
        name: scriptName,
        path: path,
        encode: { digests in digests.sorted().map { "\($0)\n" }.joined() },
        decode: { Set($0.splitBytes(at: "\n")) }
    )

    private let digests: Set<String>

    static func digest(of key: Secret) -> String { Digest.sha256(key.reveal()) }

    func contains(_ key: Secret) -> Bool { digests.contains(Self.digest(of: key)) }

    /// Merges the lists of all reachable hosts, because a host may have missed a rotation.
    static func read(on hosts: any HostAccess) async throws -> RetiredKeys {
        let lists: [Set<String>?] = try all(of: await record.copies(on: hosts))
        return RetiredKeys(digests: Set(lists.compactMap(\.self).joined()))
    }

    /// Returns the hashes of the keys that the reachable hosts have in a file.
    static func installed(at file: String, on hosts: any HostAccess) async throws -> Set<String> {
        let command = Command("sh", ["-c", #"[ ! -e "$1" ] || sha256sum < "$1""#, scriptName, file])
        let next = "check the host's disk, then run the same command again"
        let sums = await hosts.each { try await hosts.run(command, on: $0, "\(file) could not be read", next: next) }
        return Set(try all(of: sums).flatMap(\.lines).map { String($0.prefix(64)) })
    }

    /// Adds hashes to the list of every reachable host. The hosts must be locked.
    static func add(_ digests: Set<String>, on hosts: any HostAccess) async throws {
        let merged: Set<String> = try await read(on: hosts).digests.union(digests)
        let what = "the replaced keys could not be recorded in \(path)"
        _ = try all(of: await record.store(merged, on: hosts, orFailWith: what))
    }

    private static func all<Value: Sendable>(of results: HostResults<Value>) throws -> [Value] {
        if let failure = results.failures.first { throw failure }
        return Array(results.byHost.values)
    }
}

extension RetiredKeys {
    private struct GuardedKey {
        let name: String
        let path: String
        let value: Secret
        let rotation: String

        func isWritten(by step: Plan.Step) -> Bool {
            step.resource == ResourceID(kind: File.kind, name: path) && step.change.action != .remove
        }

        var refusal: Failure {
            Failure(
                .refused,
                "\(name) has been replaced, and this secrets.yaml.age would put an old one back on the hosts",
                next: "update secrets.yaml.age from your version control. If the newer file is lost, run `\(rotation)`"
            )
        }
    }

    /// Returns an obstacle for each retired key that the plan would install.
    static func obstacles(to plan: Plan, in design: Design, _ hosts: any HostAccess) async -> [Failure] {
        let login = GuardedKey(
            name: "the key that signs logins",
            path: ConsoleSystem.key,
            value: ConsoleSystem.signingKey(from: design.certificates.logins ?? design.certificates.console),
            rotation: "trivet console --rotate-key"
        )
        // The hosts' SSH key for the backups is replaced together with this password.
        let backup = GuardedKey(
            name: "the hosts' password for the backups",
            path: backupPasswordPath,
            value: design.certificates.backup,
            rotation: "trivet backup rotate"
        )
        let written: [GuardedKey] = [login, backup].filter { key in plan.steps.contains { key.isWritten(by: $0) } }
        guard !written.isEmpty else { return [] }
        do {
            let retired = try await read(on: hosts)
            return written.filter { retired.contains($0.value) }.map(\.refusal)
        } catch {
            return [Failure.of(error, while: "reading \(path)")]
        }
    }
}
