/// The hosts of a lab that run Debian's own kernel under QEMU.
package struct VirtualMachines: Sendable, Equatable, Codable {
    package enum Accelerator: String, Sendable, Codable {
        case kvm
        /// QEMU translates every instruction, which is about ten times slower.
        case emulation
    }

    package var hosts: [String]
    /// The name of the directory with the virtual machines' base image, inside the cache of base systems.
    package var image: String
    package var accelerator: Accelerator
    /// The memory of each machine, in MiB.
    package var memory: Int
    /// The number of processors of each machine.
    package var processors: Int

    /// The `timeout_factor` that an estate needs on these machines.
    package var timeoutFactor: Int { accelerator == .emulation ? 4 : 1 }
}
