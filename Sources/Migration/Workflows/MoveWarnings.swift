/// The known risks of a migration. They are printed before the prompt, so that they also appear with `--yes`.
enum MoveWarnings {
    static let beforeCutOver = """
        Moving in is experimental. The rehearsal sends only harmless requests, so it does not test logins, forms,
        uploads, jobs or mail. See docs/guides/migrate-server.md.
        """

    static let afterCutOver =
        """
        Try a login, an upload and a form with accented letters, and check that the new data arrives here.
        `trivet status` reports it if anything still writes to the old copy.
        """

    static func whileFollowing(_ databases: [String]) -> String {
        """
        Avoid schema changes in \(databases.joined(separator: ", ")) during replication, because they can require a new dump.
        Sequences, views and new tables are not replicated. They are copied when the replication ends.
        """
    }
}
