import Escaping

/// Makes `tar` extract in large blocks and report its progress.
///
/// `tar` writes at most one record at a time. With its default of 10 KiB, `ceph-fuse` stores less than 1 MB/s.
package enum TarRecords {
    private static let size = 1 << 20
    private static let marker = "trivet-records:"

    /// The value of `TAR_OPTIONS` for the receiver. A pipe delivers less than a record, so `tar` waits for the rest.
    static let options: String =
        "--blocking-factor=\(size / 512) --read-full-records --checkpoint=1 --checkpoint-action=echo=\(marker)%u"

    /// Returns the bytes that `tar` has extracted, or nil if the line is no progress report.
    package static func bytes(in line: String) -> Int? {
        guard let text = line.bytes(after: marker), let records = UInt32(text) else { return nil }
        // The count includes the record that is about to be read.
        return max(0, Int(records) - 1) * size
    }

    /// Returns the bytes that an entry of this size takes in an archive, with its header and padding.
    static func archivedSize(of bytes: Int) -> Int { 512 + (bytes + 511) / 512 * 512 }
}
