import Hosts
import Planning
import Testing

extension EndToEnd.WithPostgres {
    private static let password = "of-the-diary"
    private static let diaryStack = """
        services:
          app:
            image: registry.internal:5000/weather/almanac:1
            entrypoint: [sh, -c, 'while sleep 10; do :; done']
            environment: { PASSWORD: "${PASSWORD}" }
            volumes: ["pages:/pages"]
            stop_grace_period: 1s
        volumes: { pages: {} }

        """

    @Test func `PostgreSQL is added, all data is saved, and single items and a whole stack are restored`() async throws
    {
        let lab = try await Labs.shared.weather()
        try await deployDiary(in: lab)
        try await setState("saved", in: lab)
        try await Vault.beside(lab) { vault in
            try await lab.saveAndRestoreCopies(in: vault)
            try await lab.succeed("backup", "run", "diary")
            try await setState("spoiled", in: lab)
            try await lab.succeed("restore", "stack/diary", "--replace", "--yes")
            let row: [String] = try await query("SELECT word FROM state", in: lab)
            let file: [String] = try await lab.on("merlin", "cat /srv/trivet/volumes/diary_pages/state").expect(0).lines
            #expect(row == ["saved"])
            #expect(file == ["saved"])
            try await setState("written again", in: lab)
        }
    }

    /// One member is enough to run Patroni, etcd and the routers, and is installed sooner than three.
    private func deployDiary(in lab: TestLab) async throws {
        try lab.write("stacks/diary.yaml", Self.diaryStack)
        try await lab.succeed("secret", "set", "diary-db", input: Self.password)
        let stack = "  diary: { compose: stacks/diary.yaml, env: { PASSWORD: !secret diary-db } }\n"
        let postgres = "postgres:\n  members: 1\n  databases:\n    entries: { password: !secret diary-db }\n"
        try lab.edit("trivet.yaml", "\nstacks:\n", "\n\(postgres)\nstacks:\n\(stack)")
        try await lab.succeed("apply", "--yes")
        try await lab.succeed("db", "shell", "entries", input: "CREATE TABLE state AS SELECT ''::text AS word")
    }

    private func setState(_ word: String, in lab: TestLab) async throws {
        _ = try await query("UPDATE state SET word = '\(word)'", in: lab)
        try await lab.succeed("exec", "diary_app", "--", "sh", "-c", "echo \(word) > /pages/state && sync /pages/state")
    }

    /// Runs a statement through the router, as an application would.
    private func query(_ statement: String, in lab: TestLab) async throws -> [String] {
        let client = "PGPASSWORD=\(Self.password) psql -h 10.77.255.1 -At -v ON_ERROR_STOP=1 entries entries"
        return try await lab.on("kestrel", client, input: statement).expect(0).lines
    }
}
