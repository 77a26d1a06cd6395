import Estate
import Planning

extension StorageSpec {
    /// Whether the host uses the kernel's CephFS client. This ignores `fsync_guard`, so toggling it causes no remount.
    func usesKernelClient(on facts: Facts) -> Bool {
        switch client {
        case .auto: facts.kernelHasCeph && facts.kernelAllowsTracing
        case .kernel: true
        case .fuse: false
        }
    }
}
