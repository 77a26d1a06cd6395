import Escaping
package import Planning

/// The commands that run a lab host as a virtual machine.
package enum QEMUCommands {
    package static let program = "qemu-system-x86_64"
    /// The spare disk, by the stable name that udev derives from its serial number.
    package static let diskInside = "/dev/disk/by-id/virtio-\(diskSerial)"
    private static let diskSerial = "trivet-lab-data"
    private static let shellPort = 7722

    /// Boots the machine. The command returns once QEMU runs in the background.
    package static func boot(_ host: LabHost, _ paths: HostPaths, image: ImagePaths, machines: VirtualMachines)
        -> Command
    {
        let machine = ["-name", host.machine, "-smp", "\(machines.processors)", "-m", "\(machines.memory)"]
        let console = ["-chardev", "file,id=console,path=\(paths.console)", "-serial", "chardev:console"]
        let spare = host.network.isRented ? [] : disk(paths.disk, serial: diskSerial)
        let disks = disk(paths.systemDisk, serial: "trivet-lab-system") + spare
        let start = ["-device", "virtio-rng-pci", "-kernel", image.bootLoader, "-daemonize"]
        return Command(program, common(machines.accelerator) + machine + console + cards(host) + disks + start)
    }

    /// Tests KVM by booting a kernel without a disk. If KVM works, the kernel prints ``probeSuccess`` and QEMU exits.
    package static func probeKVM(_ image: ImagePaths) -> Command {
        let boot = ["-kernel", image.kernel, "-append", "console=ttyS0 quiet panic=-1", "-no-reboot"]
        return Command(program, common(.kvm) + ["-m", "256", "-serial", "stdio"] + boot, timeout: 15)
    }

    package static let probeSuccess = "Unable to mount root fs"

    /// Runs `words` as root in the virtual machine, over SSH on a network interface reserved for the lab.
    package static func shell(_ host: LabHost, key: String, words: [String], hasTerminal: Bool) -> Command {
        let settings = [
            "BatchMode=yes", "IdentitiesOnly=yes", "LogLevel=ERROR", "ConnectTimeout=30",
            // Only QEMU listens at this loopback address.
            "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null",
        ]
        let options = ["-F", "none", "-i", key, "-p", "\(shellPort)", hasTerminal ? "-t" : "-T"]
        let command = words.isEmpty ? [] : [words.map(Quote.shell).joined(separator: " ")]
        return Command("ssh", options + settings.flatMap { ["-o", $0] } + ["root@\(shellAddress(host))"] + command)
    }

    /// Copies a directory's files into a disk image. It mounts the image in a private namespace, because containers
    /// that boot meanwhile would otherwise inherit the mount and keep it open.
    package static func writeInitialFiles(disk: String, from directory: String) -> Command {
        let script = """
            mount -o loop "$1" /mnt
            rm -f /mnt/etc/resolv.conf /mnt/etc/localtime /mnt/etc/default/locale
            cp -r "$2/." /mnt
            umount /mnt
            """
        return Command("unshare", ["--mount", "sh", "-ec", script, "sh", disk, directory])
    }

    private static func common(_ accelerator: VirtualMachines.Accelerator) -> [String] {
        let processor =
            switch accelerator {
            case .kvm: ["-accel", "kvm", "-cpu", "host"]
            // Newer CPU models have vector instructions, which are slow to emulate.
            case .emulation: ["-accel", "tcg,thread=multi,tb-size=1024", "-cpu", "Nehalem"]
            }
        return processor + ["-nodefaults", "-display", "none"]
    }

    /// Returns QEMU's options for a disk. Flushing is disabled, because killing QEMU does not lose completed writes.
    private static func disk(_ path: String, serial: String) -> [String] {
        [
            "-drive", "if=none,id=\(serial),file=\(path),format=raw,cache=unsafe",
            "-device", "virtio-blk-pci,drive=\(serial),serial=\(serial)",
        ]
    }

    /// Returns QEMU's options for the interfaces `eth0` and `eth1` (the lab's networks) and `eth2` (`trivet lab
    /// shell`).
    private static func cards(_ host: LabHost) -> [String] {
        let taps = Side.allCases.map { side in "tap,ifname=\(host.cable(side)),script=no,downscript=no" }
        let shell = "user,restrict=on,ipv6=off,hostfwd=tcp:\(shellAddress(host)):\(shellPort)-10.0.2.15:22"
        return (taps + [shell]).enumerated().flatMap { index, backend in
            let address = [0x52, 0x54, 0, host.network.number, host.place, index]
                .map { (byte: Int) in Digits.padded(byte, to: 2, radix: 16) }.joined(separator: ":")
            return [
                "-netdev", "\(backend),id=eth\(index)",
                "-device", "virtio-net-pci,romfile=,netdev=eth\(index),mac=\(address)",
            ]
        }
    }

    private static func shellAddress(_ host: LabHost) -> String { "127.77.\(host.network.number).\(host.place)" }
}
