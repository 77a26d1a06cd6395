import Estate
import Planning

extension StorageSpec {
    /// The choice does not depend on `fsync_guard`, so that switching the guard never remounts the files.
    func usesKernelClient(on facts: Facts) -> Bool {
        switch client {
        case .auto: facts.kernelHasCeph && facts.kernelAllowsTracing
        case .kernel: true
        case .fuse: false
        }
    }
}
