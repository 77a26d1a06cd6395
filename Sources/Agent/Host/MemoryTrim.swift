import Glibc
import Hosts
import ServiceLifecycle

/// Lets go of the pages of the program that its start and rare work have brought in. Those in use come back from the kernel's cache.
struct MemoryTrim: Service {
    func run() async throws {
        await cancelWhenGracefulShutdown {
            var pause = Duration.seconds(60)
            while (try? await Beat.wait(pause)) != nil {
                pause = .seconds(600)
                // The program's code is the first that may be run, and is never written to.
                let code = HostFile.text("/proc/self/maps")?.split(separator: "\n").first { $0.contains(" r-xp ") }
                let ends = code?.prefix { $0 != " " }.split(separator: "-").compactMap { Int($0, radix: 16) } ?? []
                guard ends.count == 2 else { continue }
                _ = unsafe madvise(UnsafeMutableRawPointer(bitPattern: ends[0]), ends[1] - ends[0], MADV_DONTNEED)
            }
        }
    }
}
