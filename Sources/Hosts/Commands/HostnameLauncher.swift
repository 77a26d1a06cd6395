import Glibc
import Planning

/// Runs a program under another hostname, in place of this process: `unshare --uts trivet as-host NAME PROGRAM…`.
package enum HostnameLauncher {
    private static let word = "as-host"

    /// Does not return if the command line asks for the launcher. It passes the arguments on as bytes.
    package static func launchIfRequested() throws {
        let words: [String] = CommandLine.arguments
        guard words.count > 3, words[1] == word else { return }
        guard namespace(of: getpid()) != namespace(of: getppid()) else {
            throw Failure(.invalid, "`\(word)` would rename this machine", next: "run it through `unshare --uts`")
        }
        guard unsafe sethostname(words[2], words[2].utf8.count) == 0 else {
            throw HostFile.systemFailure("setting the hostname for \(words[3])")
        }
        ProcessReplacement.resetSignals()
        unsafe execvp(words[3], CommandLine.unsafeArgv + 3)
        throw HostFile.systemFailure("running \(words[3])")
    }

    private static func namespace(of process: pid_t) -> ino_t? {
        var status = stat()
        return unsafe stat("/proc/\(process)/ns/uts", &status) == 0 ? status.st_ino : nil
    }
}
