import Glibc
import Hosts

/// Periodically releases the code pages that startup and rare work have loaded, to reduce resident memory. Pages that
/// are still needed are reloaded from the page cache.
struct MemoryTrim: CancellableService {
    func work() async {
        var pause = Duration.seconds(60)
        while (try? await SharedTimer.wait(pause)) != nil {
            pause = .seconds(600)
            // The first executable mapping is the program's code. It is read-only, so dropping its pages is safe.
            let code = HostFile.text("/proc/self/maps")?.split(separator: "\n").first { $0.contains(" r-xp ") }
            let ends = code?.prefix { $0 != " " }.split(separator: "-").compactMap { Int($0, radix: 16) } ?? []
            guard ends.count == 2 else { continue }
            _ = unsafe madvise(UnsafeMutableRawPointer(bitPattern: ends[0]), ends[1] - ends[0], MADV_DONTNEED)
        }
    }
}
