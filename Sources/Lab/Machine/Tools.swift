import FoundationEssentials
import Glibc
import Planning

/// Checks that this machine has the programs and privileges that the lab needs.
package enum Tools {
    private struct Program {
        var name: String
        var package: String
    }

    private static let needed: [Program] = [
        Program(name: "mmdebstrap", package: "mmdebstrap"),
        Program(name: "systemd-nspawn", package: "systemd-container"), Program(name: "nft", package: "nftables"),
        Program(name: "ip", package: "iproute2"),
        Program(name: "ssh-keygen", package: "openssh-client"), Program(name: "nsenter", package: "util-linux"),
        Program(name: "losetup", package: "mount"), Program(name: "ps", package: "procps"),
    ]

    /// - Throws: ``Failure`` if the user is not root or a program is missing. It includes the command that fixes this.
    package static func check(_ verb: String) throws {
        guard geteuid() == 0 else {
            throw Failure(
                .invalid,
                "the lab boots hosts inside this machine and needs root",
                next: "sudo trivet lab \(verb)"
            )
        }
        try check(needed)
    }

    /// Checks for the programs that run the lab's certificate authority.
    static func checkAuthority() throws {
        try check([
            Program(name: "pebble", package: "pebble"), Program(name: "dnsmasq", package: "dnsmasq-base"),
            Program(name: "openssl", package: "openssl"),
        ])
    }

    /// Checks for the processor type and programs that virtual machines need.
    static func checkVirtualMachines() throws {
        #if arch(x86_64)
        try check([
            Program(name: QEMUCommands.program, package: "qemu-system-x86"),
            Program(name: "mke2fs", package: "e2fsprogs"),
        ])
        #else
        throw Failure(.invalid, "the lab's virtual machines need an x86 processor", next: "leave out --vm")
        #endif
    }

    private static func check(_ programs: [Program]) throws {
        let missing = programs.filter { find($0.name) == nil }.map(\.package)
        guard missing.isEmpty else {
            throw Failure(
                .failed,
                "the lab needs programs that are not installed on this machine",
                next: "apt-get install --yes \(missing.joined(separator: " "))"
            )
        }
    }

    /// The program's path, looked up as a shell would.
    package static func find(_ program: String) -> String? {
        let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/sbin:/usr/bin:/sbin:/bin"
        return path.split(separator: ":").map { "\($0)/\(program)" }
            .first { FileManager.default.isExecutableFile(atPath: $0) }
    }
}
