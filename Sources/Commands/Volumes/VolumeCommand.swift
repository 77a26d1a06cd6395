import ArgumentParser

struct VolumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "volume",
        abstract: "Manage volumes, with their quotas and snapshots.",
        discussion: """
            Volumes have their Docker names. For example, the volume `pages` of the stack `site` is site_pages.

            With the `directory` storage engine, each host has its own volume of that name, and --host selects one.
            Quotas and snapshots need CephFS.

            EXAMPLES
              trivet volume list
              trivet volume show site_pages
              trivet volume remove old_data       move the volume to the trash
              trivet volume restore old_data
            """,
        subcommands: [
            VolumeListCommand.self, VolumeShowCommand.self, VolumeQuotaCommand.self, VolumeSnapshotCommand.self,
            VolumeSnapshotsCommand.self, VolumeRemoveCommand.self, VolumeRestoreCommand.self, VolumeReplaceCommand.self,
            VolumeCopyCommand.self, VolumeDownloadCommand.self, VolumeUploadCommand.self,
        ]
    )
}
