/// The known risks of a migration. They are printed before the prompt, so that they also appear with `--yes`.
enum MoveWarnings {
    static let beforeCutOver = """
        Moving in is experimental. It can make a protected directory public, and it can report success for a broken site.
        Before you go on, compare the new stack with the old web server's configuration. Access rules and aliases
        outside the site's own block are not copied. Check that the stack has a route, and read its jobs.
        The full checklist is in docs/guides/migrate-server.md.
        """

    static let afterCutOver = """
        Check now that protected pages still refuse visitors, and that the front page shows no installer and no redirect loop.
        Try a login, an upload and a form with accented letters, and check that the new data arrives here.
        """

    static func whileFollowing(_ databases: [String]) -> String {
        """
        Make no schema changes in \(databases.joined(separator: ", ")) during replication: no migrations, upgrades or new plugins.
        A new sequence can stop all databases of a cluster, and the rows of a new MyISAM table reach only one member.
        """
    }
}
