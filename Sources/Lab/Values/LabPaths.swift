/// The paths of the labs' files on this machine.
package struct LabPaths: Sendable, Equatable {
    package let root: String
    package init(root: String = LabPaths.standard) { self.root = root }

    package static let standard = "/var/lib/trivet/lab"

    package var bases: String { "\(root)/base" }
    package func base(_ directory: String) -> String { "\(bases)/\(directory)" }
    package func lab(_ name: LabName) -> String { "\(root)/\(name)" }
    package func state(_ name: LabName) -> String { "\(lab(name))/lab.json" }
    /// A marker file that records that Trivet enabled IP forwarding, and must disable it when the last lab is removed.
    package var forwardingMark: String { "\(root)/.forwarding-was-off" }
    /// The directory with the files of removed labs, until they have been deleted.
    package var trash: String { "\(root)/.trash" }
    package func lock(_ what: String) -> String { "\(root)/.lock-\(what)" }

    /// The working copy of the estate, with the lab's addresses in it.
    package func estate(_ name: LabName) -> String { "\(lab(name))/estate" }
    /// The estate's files as they were last copied, from which the working copy's edits are recognised.
    package func originals(_ name: LabName) -> String { "\(lab(name))/originals" }
    package func authority(_ name: LabName) -> String { "\(lab(name))/authority" }
    package func proxy(_ name: LabName) -> String { "\(lab(name))/proxy" }
    /// The path of the private SSH key that logs in to all of the lab's hosts.
    package func key(_ name: LabName) -> String { "\(lab(name))/id_ed25519" }
    package func host(_ host: String, of name: LabName) -> HostPaths {
        HostPaths(directory: "\(lab(name))/hosts/\(host)")
    }
}

/// The paths of one lab host's files on this machine.
package struct HostPaths: Sendable, Equatable {
    package let directory: String

    /// The overlay's upper directory, which holds the host's changes to the base system.
    package var upper: String { "\(directory)/upper" }
    package var work: String { "\(directory)/work" }
    package var root: String { "\(directory)/root" }
    package var docker: String { "\(directory)/docker" }
    package var containerd: String { "\(directory)/containerd" }
    /// The directory for Ceph's file, which cannot be on the overlay.
    package var cephFile: String { "\(directory)/ceph-file" }
    package var disk: String { "\(directory)/disk" }
    /// The disk from which a virtual machine boots.
    package var systemDisk: String { "\(directory)/system" }
    /// The lock file that is held while the host is starting.
    package var lock: String { "\(directory)/lock" }
    package var entry: String { "\(directory)/boot.sh" }
    package var console: String { "\(directory)/console" }
    /// The SSH host key. It is stored outside the host's disks, so it survives when a disk is replaced.
    package var hostKey: String { "\(directory)/ssh_host_ed25519_key" }
    /// A copy of the host's machine ID. It is written last, and so marks the first-boot setup as complete.
    package var machineID: String { "\(directory)/machine-id" }
}

/// The files of the base system for virtual machines.
package struct ImagePaths: Sendable, Equatable {
    package let directory: String

    package var systemDisk: String { "\(directory)/system" }
    /// GRUB, which QEMU starts. It loads the newest kernel of the system disk, so a reboot runs an upgraded kernel.
    package var bootLoader: String { "\(directory)/grub" }
    /// A copy of the kernel, for finding out whether KVM can run it.
    package var kernel: String { "\(directory)/vmlinuz" }
}
