import Hosts
import Planning

/// Finds the latest modification time of a file, of the files below a directory, or of those that match a pattern.
///
/// The search runs in a subprocess, so that a hung file system cannot block the agent.
enum NewestFile {
    /// Returns the time in seconds since 1970.
    ///
    /// - Parameter limit: the maximum number of files and directories to examine.
    static func time(of path: String, inVolume root: String, limit: Int = 20_000) async throws -> Int {
        let result = try await Shell.run(Command("bash", ["-c", script, "fresh", root, path, "\(limit)"], timeout: 20))
        if result.succeeded, let line = result.lines.first, let seconds = Int(line) { return seconds }
        let problem: String
        switch result.lines.first ?? "" {
        case "many": problem = "`\(path)` has more than \(limit) files and directories: use a narrower pattern"
        case "none" where result.errors.isEmpty: problem = "no file in the volume matches `\(path)`"
        default: problem = Planning.Failure.tail(result.errors, lines: 1)
        }
        throw FreshnessSources.Unreadable(description: problem)
    }

    /// Prints the time, `many` or `none`.
    private static let script = #"""
        cd -P -- "$1" || exit
        # Symbolic links can multiply the matches of a pattern.
        ulimit -v 262144 -t 20
        IFS=
        if [ -e "$2" ]; then matches=("$2"); else matches=($2); fi
        # realpath prints an absolute path for a link that leaves the volume, and find follows no links.
        # A file that is dated in the future would keep the watch fresh, so it is skipped.
        printf '%s\0' "${matches[@]}" | xargs -0 realpath -eqz --relative-base=. -- | grep -azv '^/' \
          | find -files0-from - -ignore_readdir_race -type f ! -newermt tomorrow -printf '%Ts\n' -o -printf '\n' \
          | awk -v limit="$3" '
              NR > limit { newest = "many"; exit }
              NF && (newest == "" || $1 > newest + 0) { newest = $1 }
              END { print (newest == "" ? "none" : newest) }'
        """#
}
