/// Identifies the current boot by the kernel's boot ID and, for hosts that share a kernel, the start time of PID 1.
enum BootID {
    static func read() -> String {
        let kernel = HostFacts.text("/proc/sys/kernel/random/boot_id")?.trimmed ?? ""
        return "\(kernel) \(ProcessStart.uptime(of: 1)?.description ?? "")"
    }
}
