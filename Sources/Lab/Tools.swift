import FoundationEssentials
import Glibc
import Planning

/// What the lab needs of the machine.
package enum Tools {
    private static let needed: [(name: String, package: String)] = [
        ("mmdebstrap", "mmdebstrap"), ("systemd-nspawn", "systemd-container"), ("nft", "nftables"), ("ip", "iproute2"),
        ("ssh-keygen", "openssh-client"), ("nsenter", "util-linux"), ("losetup", "mount"), ("ps", "procps"),
    ]

    /// - Throws: ``Failure`` without root, or when a program is missing; it names what to type.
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

    /// What only a lab with certificates needs.
    static func checkAuthority() throws {
        try check([("pebble", "pebble"), ("dnsmasq", "dnsmasq-base"), ("openssl", "openssl")])
    }

    /// Checks what a lab with virtual machines needs in addition.
    static func checkVirtualMachines() throws {
        #if arch(x86_64)
        try check([(QEMUCommands.program, "qemu-system-x86"), ("mke2fs", "e2fsprogs")])
        #else
        throw Failure(.invalid, "the lab's virtual machines need an x86 processor", next: "leave out --vm")
        #endif
    }

    private static func check(_ programs: [(name: String, package: String)]) throws {
        let missing = programs.filter { find($0.name) == nil }.map(\.package)
        guard missing.isEmpty else {
            throw Failure(
                .failed,
                "the lab needs programs that this machine lacks",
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
