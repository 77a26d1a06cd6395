package import Estate
import FoundationEssentials
package import Planning

/// Installs restic on every host, with the address and credentials of the estate's repository.
package enum BackupsSystem: System {
    package static let name = SystemName("backups")
    package static let directory = HostPaths.backupSettings
    package static let settings = "\(directory)/settings.json"
    /// A wrapper script that runs restic on the estate's repository. Operators may call it too.
    package static let program = "\(directory)/restic"
    /// A JSON copy of the estate's directory as last applied, which maps paths to file contents.
    package static let estate = "\(directory)/estate.json"
    /// A file that exists if the estate file has `backup: off`.
    package static let waiver = "/etc/trivet/backup-off"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.backup else {
            return design.estate.waivesBackups ? [.file(File(waiver, SealedText("backup: off\n")))] : []
        }
        let access = ResticAccess(directory: directory, target: spec.target, appendOnly: spec.appendOnly)
        var values = BackupSettings(spec, estate: design.estate.name, isInsideEstate: design.estate.storesOwnBackups)
        var dumps: [String: DumpEngine] = [:]
        for stack in design.estate.stacks {
            for (service, engine) in stack.dumps { dumps["\(stack.name)_\(service)"] = engine }
        }
        values.dumps = dumps.isEmpty ? nil : dumps
        let groups = StackData.groups(of: design.stacks.map { StackData($0, in: design.estate) })
        values.groups = groups.isEmpty ? nil : groups.map { $0.map(\.rawValue) }
        let hostData: [HostData] = design.stacks.flatMap { HostData.all(of: $0) }.unique
        values.hostData = hostData.isEmpty ? nil : hostData
        values.without = HostData.exclusions(spec.without, in: design.stacks)
        let inner: [String] = HostData.innerPaths(of: design.stacks, without: values.without)
        values.innerPaths = inner.isEmpty ? nil : inner
        // The apply that deploys the stacks ends the recovery, and must leave nothing for the next plan to change.
        let awaited: [String] = hostData.filter { design.observed.recoveredData.contains($0.item) }.map(\.source)
        values.awaitedData = awaited.isEmpty || design.selection.has(StacksSystem.name) ? nil : awaited
        var files = [
            File(settings, SealedText(values.text)),
            File(
                access.password,
                SealedText(secret: "the repository's password", design.certificates.backup),
                mode: "0600"
            ),
            File(program, access.script(login: login(spec, design), on: host.name), mode: "0700"),
        ]
        if spec.target.server != nil {
            files += [
                File(
                    access.key,
                    SealedText(secret: "the key for the backup's server", design.certificates.backupLogin),
                    mode: "0600"
                ),
                File(access.knownHosts, SealedText(design.directory["known_hosts"] ?? "")),
            ]
        }
        // Hide the estate's files from plans, because they may contain sensitive data.
        let sealed = Secret(JSONEncoder.fileText(design.directory))
        files.append(File(estate, SealedText(secret: "the estate's files", sealed), mode: "0600"))
        return [
            .packages(Packages("backups", ["openssh-client", "restic"])),
            .directory(Directory(directory, mode: "0700")),
        ]
            + files.map(Resource.file)
    }

    private static func login(_ spec: BackupSpec, _ design: Design) -> ResticAccess.Login? {
        guard let user = spec.user, let secret = spec.password else { return nil }
        return ResticAccess.Login(
            user: user,
            secretName: secret.name,
            password: design.passwords[secret.name] ?? Secret("")
        )
    }
}
