import Import
import Planning
import Systems

/// Refuses to replicate a database with sequences if that could stop all of the estate's databases.
/// See docs/internals/database.md, "Following a database with sequences".
struct FollowedSequences {
    /// The MariaDB versions that are known to replicate sequences correctly. 10.11.18 and 11.8.10 do not.
    static let safeVersions = ["10.11.19", "11.8.9"]

    let database: String
    let sequences: [String]

    func check(against members: [DatabaseStatus.Member]) throws {
        // A single database member is safe, because MariaDB's sequence bug only affects members that receive the
        // replicated changes through Galera.
        guard !sequences.isEmpty, members.count > 1 else { return }
        let unsafe = members.compactMap(Self.describeIfUnsafe)
        guard !unsafe.isEmpty else { return }
        throw Failure(
            .refused,
            "the estate cannot replicate \(database), because it has sequences: \(sequences.joined(separator: ", "))",
            words: (["A write to a replicated sequence could stop all of the estate's databases."] + unsafe
                + ["Only \(Self.safeVersions.joined(separator: " and ")) are known to be safe."])
                .joined(separator: "\n"),
            next: "stop the application, dump its database, and run `trivet db load \(database) FILE`. "
                + "For a move, also remove \(database) from `databases` in the stack's \(MovePlan.file)"
        )
    }

    private static func describeIfUnsafe(_ member: DatabaseStatus.Member) -> String? {
        guard let live = member.state?.live else { return "MariaDB on \(member.host) does not report its version." }
        let version = String(live.version.prefix { $0 != "-" })
        return safeVersions.contains(version) ? nil : "\(member.host) runs MariaDB \(version)."
    }
}

extension OldLink {
    /// Throws if a database has sequences that are unsafe to replicate. Call this before replication starts.
    func checkSequences() async throws {
        guard !isBack, !plan.databases.isEmpty else { return }
        let databases = try await read("only_databases").databases
        for name in plan.databases {
            let sequences = databases.sequences(in: name)
            guard !sequences.isEmpty else { continue }
            let members = try await DatabaseClient(context).status().members
            try FollowedSequences(database: name, sequences: sequences).check(against: members)
        }
    }
}
