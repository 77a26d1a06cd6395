/// Makes the files that rsync has written through `ceph-fuse` quick to read on other hosts.
///
/// rsync writes each file under another name and then renames it. `ceph-fuse` keeps its right to write such a file until the file is
/// opened again. Another host that reads it first waits up to 5 s for the metadata server, and does so for file after file.
package enum CopiedFiles {
    /// A script for `sh -c` that opens and flushes each file below the directory `$0` that has changed since the Unix time `$1`.
    ///
    /// It does nothing on other file systems. No container may use the directory meanwhile, because it could swap a file for a link.
    package static let handOver = #"""
        findmnt -no FSTYPE -T "$0" | grep -q '^fuse' || exit 0
        find "$0/" -type f -newerct "@$1" -exec sync {} +
        """#
}
