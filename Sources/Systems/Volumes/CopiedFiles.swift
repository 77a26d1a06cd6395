/// Makes the files that rsync has written through `ceph-fuse` quick to read on other hosts.
///
/// rsync writes each file under another name and then renames it. `ceph-fuse` keeps its write capability for such a
/// file until the file is opened again. Another host that reads it first waits up to 5 s per file for the metadata
/// server.
package enum CopiedFiles {
    /// A script for `sh -c` that opens and flushes each file below the directory `$0` that has changed since the Unix
    /// time `$1`.
    ///
    /// It does nothing unless the directory is on a FUSE mount. No container may use the directory meanwhile, because
    /// it could swap a file for a link.
    package static let handOver = #"""
        findmnt -no FSTYPE -T "$0" | grep -q '^fuse' || exit 0
        find "$0/" -type f -newerct "@$1" -exec sync {} +
        """#
}
