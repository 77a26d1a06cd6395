import FoundationEssentials
import Glibc
import Planning

/// Checks that this machine has the programs and privileges that the lab needs.
package enum Tools {
    /// The names of programs, each with the Debian package that contains it.
    private typealias Programs = KeyValuePairs<String, String>

    private static let needed: Programs = [
        "mmdebstrap": "mmdebstrap", "systemd-nspawn": "systemd-container", "nft": "nftables", "ip": "iproute2",
        "ssh-keygen": "openssh-client", "nsenter": "util-linux", "losetup": "mount", "ps": "procps",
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
        try check(["pebble": "pebble", "dnsmasq": "dnsmasq-base", "openssl": "openssl"])
    }

    /// Checks for the processor type and programs that virtual machines need.
    static func checkVirtualMachines() throws {
        #if arch(x86_64)
        try check([QEMUCommands.program: "qemu-system-x86", "mke2fs": "e2fsprogs"])
        #else
        throw Failure(.invalid, "the lab's virtual machines need an x86 processor", next: "leave out --vm")
        #endif
    }

    private static func check(_ programs: Programs) throws {
        let missing = programs.filter { find($0.key) == nil }.map { $0.value }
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
