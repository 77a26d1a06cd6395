import Hosts
import Planning
import Testing

extension TestLab {
    /// Sets up the weather estate's backups, saves everything, restores two copies and checks the recovery sheet.
    func saveAndRestoreCopies(in vault: Vault) async throws {
        try write("trivet.yaml", try read("trivet.yaml") + "\nbackup: \(vault.place)\n")
        try await trivet("backup", "init", "--yes").expect(0)
        try await trivet("backup", "run").expect(0).says("saved:")

        try await trivet("restore", "blog", "--as", "blog_copy", "--yes").expect(0)
        #expect(try await ask("SELECT MIN(user_login) FROM blog_copy.wp_users", on: "osprey") == "admin")
        try await say("DROP DATABASE blog_copy", on: "merlin")
        try await trivet("restore", "site_readings", "--as", "readings_copy", "--yes").expect(0)
        try await on("osprey", "test -s /srv/trivet/volumes/readings_copy/readings").expect(0)
        try await trivet("volume", "remove", "readings_copy", "--yes").expect(0)

        let sheet = try await trivet("backup", "sheet").expect(0).lines
        let line = try #require(sheet.first { $0.contains("AGE-SECRET-KEY-1") })
        try await trivet("backup", "sheet", "--check", input: "\(line)\n").expect(0).says(
            "The recovery line opens"
        )
    }
}
