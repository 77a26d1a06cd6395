package import Estate
package import Planning

/// The host files that set up the agent as the Docker volume driver `trivet`.
/// See docs/internals/files.md, "The volume driver".
package enum VolumeDriver {
    /// The driver's name in Docker.
    package static let name = "trivet"
    /// The socket at which Docker discovers the driver.
    package static let socket = "/run/docker/plugins/\(name).sock"
    /// The path of the systemd drop-in for Docker. Docker's unit must watch this file for changes.
    package static let dropIn = "/etc/systemd/system/docker.service.d/trivet-volumes.conf"
    private static let standInUnit = "/etc/systemd/system/trivet-volume-stand-in.service"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let config = config(for: host, in: design) else { return [] }
        return engine(config) + [
            .file(File(VolumeConfig.path, SealedText(config.text))),
            .file(File(standInUnit, SealedText(standIn(factor: design.estate.timeoutFactor)))),
            .file(File(dropIn, SealedText(docker))),
        ]
    }

    /// The volume configuration file, which `trivet deploy` updates on the hosts along with the stack.
    package static let configFile = Resource.file(File(VolumeConfig.path, SealedText(""))).id

    /// Returns the host's volume configuration. It is nil when a single stack is deployed and the host's current
    /// configuration is unknown, because overwriting it would drop the other stacks' volumes.
    private static func config(for host: Host, in design: Design) -> VolumeConfig? {
        guard let configs = design.observed.volumeConfigs else {
            var config = VolumeConfig(estate: design.estate, stacks: design.stacks)
            if let growth = design.growth, growth.stagesCeph, growth.formerHosts.count == 1 {
                config.isOnOneHost = true
            }
            return config
        }
        return configs[host.name]?.adopting(design.stacks)
    }

    private static func engine(_ config: VolumeConfig) -> [Resource] {
        switch config.engine {
        // `attr` provides getfattr and setfattr, which read and set CephFS quotas and sizes.
        case .ceph: [.packages(Packages("volumes", ["attr"]))]
        case .directory: [.directory(Directory("\(config.root)/volumes", mode: "0700"))]
        }
    }

    /// A drop-in that lists volumes after Docker starts. This makes Docker load the driver, which Swarm requires. It
    /// also stops Docker before the agent, so that the agent receives every unmount.
    private static let docker = """
        [Unit]
        Wants=trivet-agent.service trivet-volume-stand-in.service
        After=trivet-agent.service trivet-volume-stand-in.service

        [Service]
        ExecStartPost=-/usr/bin/timeout 30 /usr/bin/docker volume ls --quiet

        """

    /// Returns the unit of the fallback driver that responds while the agent is down. Without a driver, Docker's
    /// startup stalls for 15 s for each container with a volume.
    private static func standIn(factor: Int) -> String {
        """
        [Unit]
        Description=Answers Docker for the volume driver while the Trivet agent is down
        After=trivet-agent.service
        ConditionPathExists=/etc/systemd/system/trivet-agent.service

        [Service]
        Type=notify
        ExecStart=\(HostPaths.binary) volume-stand-in
        TimeoutStartSec=\(90 * factor)

        """
    }
}
