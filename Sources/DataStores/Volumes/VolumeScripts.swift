import Estate
package import Planning
package import Systems

/// Commands that manage volumes on a host, by calling the functions in `volumes.sh`.
package struct VolumeScripts: Sendable {
    /// The exit statuses with which a script refuses to act.
    package enum Refusal: Int32 {
        case noRoot = 81
        case otherFileSystem = 82
        case noVolumes = 83
        case missing = 84
        case present = 85
        case tool = 86
        /// An interrupted `trivet volume replace` has left the volume's files under another name.
        case setAside = 87
    }

    /// The name under which the functions for snapshots reach the parent of all volumes.
    package static let allVolumes = "."
    private static let file = ShellFile(PackageResources.volumes_sh)
    private let config: VolumeConfig

    package init(config: VolumeConfig) { self.config = config }

    package func command(_ function: String, _ arguments: [String] = [], within seconds: Double) -> Command {
        call("arrive", [function] + arguments, through: [], seconds)
    }

    /// Returns a command that may change CephFS quotas and snapshots. The host's mount lacks that permission, because
    /// containers share it. The command therefore gets a temporary, privileged mount in its own namespace.
    package func keeping(_ function: String, _ arguments: [String], within seconds: Double) -> Command {
        guard config.engine == .ceph else { return command(function, arguments, within: seconds) }
        let alone = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--"]
        return call("keep", [function] + arguments, through: alone, seconds)
    }

    private func call(_ entry: String, _ words: [String], through: [String], _ seconds: Double) -> Command {
        let arguments = [config.root, config.engine.rawValue] + words
        let values: KeyValuePairs<String, String> = ["file_system": CephNames.fileSystem]
        return Self.file.call(entry, arguments, values: values, shell: through + ["sh", "-u"], timeout: seconds)
    }
}
