import Estate
import Planning

extension StorageSpec {
    /// Whether the host uses the kernel's CephFS client. This ignores `fsync_guard`, so toggling it causes no remount.
    func usesKernelClient(on facts: Facts) -> Bool {
        switch client {
        case .auto: !facts.canInstallCephFuse || facts.kernelHasCeph && facts.kernelAllowsTracing
        case .kernel: true
        case .fuse: false
        }
    }
}

extension Facts {
    /// Whether Debian has the package `ceph-fuse` for the host. Debian 12 and 13 do not build it for arm64.
    var canInstallCephFuse: Bool { processor != .arm64 }
}
