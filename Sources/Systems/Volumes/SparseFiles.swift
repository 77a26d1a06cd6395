/// Decides whether a copy through `ceph-fuse` needs rsync's option `--sparse`.
///
/// The option keeps holes in files from filling a volume, but it makes rsync write in small pieces. `ceph-fuse` waits
/// for the disks after each of them, so a copy with the option takes several times as long.
package enum SparseFiles {
    /// A script for `sh -c` that succeeds if no file below the directory `$0` has holes.
    ///
    /// It fails when in doubt: network file systems report holes as data, and not every `find` supports `-printf`.
    package static let provesNoHoles = #"""
        { LC_ALL=C find "$0/" -type f -size +8k -printf '%F %S\n' 2> /dev/null || echo unknown 0; } |
            LC_ALL=C awk '$1 ~ /^(ceph|fuse|nfs|cifs|smb)/ || $2 < 1 { exit 1 }'
        """#
}
