import Engines
import Escaping
import Estate
package import Planning
package import Systems

/// Commands that back up and restore volumes and the registry, by calling the functions in `saving.sh`.
extension VolumeScripts {
    private var saving: VolumeScripts {
        VolumeScripts(
            config: config,
            file: ShellFile(PackageResources.volumes_sh + PackageResources.saving_sh),
            values: [
                "file_system": CephNames.fileSystem, "restic": BackupsSystem.program,
                "placing": ShellFile(PackageResources.placing_sh).text,
            ]
        )
    }

    package func save(_ item: BackupItem, estate: String, host: String, without paths: [String] = []) -> Command {
        // Back up a host-local volume under its host's name, because another host may have one with the same path.
        let arguments = [
            item.volume, item.volume == item.name ? estate : host, "\(item)", paths.joined(separator: "\n"),
        ]
        return saving.keeping(config.engine == .ceph ? "save_snapshot" : "save_directory", arguments, within: 0)
    }

    package func saveRegistry(estate: String) -> Command {
        saving.command("save_registry", [estate, "\(BackupItem(.registry))"], within: 0)
    }

    package func restore(_ restore: BackupRestore) -> Command {
        let path = (restore.path ?? "").splitBytes(at: "/")
        let arguments = [
            restore.item.volume, restore.snapshot.id, restore.snapshot.folder, restore.path ?? "", restore.into,
            restore.isInPlace == true ? "./\(path.dropLast().joined(separator: "/"))" : "",
        ]
        return saving.command("restore_volume", arguments, within: 0)
    }

    package func restoreRegistry(_ restore: BackupRestore) -> Command {
        let script = saving.command("restore_registry", [restore.snapshot.id, restore.snapshot.folder], within: 0)
        return Command("unshare", ["--mount", script.executable] + script.arguments, timeout: script.timeout)
    }

    package func prove(_ item: BackupItem) -> Command { saving.command("prove", [item.volume, "\(item)"], within: 0) }
}
