import Hosts
import Logging
import Planning
import Systems

/// The unit that mounts the files.
protocol MountUnit: Sendable {
    /// Ends the mount's client without flushing it, which frees every process that waits for the files.
    func stop() async
    func start() async
}

struct SystemdMountUnit: MountUnit {
    var isKernelClient: @Sendable () -> Bool = { MountTable.own().type(at: VolumeConfig.root) == "ceph" }
    var run: @Sendable (Command) async -> Void = { await Logger.agent.run($0) }

    func stop() async {
        if isKernelClient() {
            // The kernel's client has no process to kill. The agent has a mount namespace of its own, so this runs in the host's.
            await run(Command("nsenter", ["--target", "1", "--mount"] + VolumesSystem.abortKernelMount, timeout: 30))
        } else {
            await systemctl("stop", "--no-block")
            await systemctl("kill", "--signal=KILL")
        }
        await systemctl("stop")
    }

    func start() async { await systemctl("start") }

    private func systemctl(_ words: String...) async {
        await run(Command("systemctl", words + [Mount.unit], timeout: 70))
    }
}
