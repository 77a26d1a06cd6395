package import Planning

extension KernelModules: HostResource {
    package func observe() async throws -> Observed {
        var loaded: [String] = []
        var absent: [String] = []
        for module in modules {
            if HostFile.exists("/sys/module/\(module)") || Self.builtIn(module) {
                loaded.append(module)
            } else if let probe = try? await Shell.run(Command("modprobe", ["-n", "-q", module])), !probe.succeeded {
                // Record a module as unavailable only if `modprobe` ran and could not find it. On a new host,
                // `modprobe` itself may be missing until the plan installs it.
                absent.append(module)
            }
        }
        return Observed(loaded: loaded, absent: absent, saved: HostFile.text(path))
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        try HostFile.write(path, Array(text.utf8))
        for module in modules { _ = try await Shell.run(Command("modprobe", ["-q", module])) }
    }

    /// Whether the module is a file system that is built into the kernel. These need a separate check, because they
    /// have no directory under `/sys/module`.
    private static func builtIn(_ module: String) -> Bool {
        (HostFile.text("/proc/filesystems") ?? "").split(whereSeparator: \.isWhitespace).contains(Substring(module))
    }
}
