/// The forms of a dump other than plain SQL.
package enum DumpPacking: Sendable, CaseIterable {
    case gzip, zstd
    /// The custom format of pg_dump.
    case archive
    /// The tar format of pg_dump.
    case tar

    /// Tells the form from a dump's first five bytes.
    package init?(start: [UInt8]) {
        guard let found = Self.allCases.first(where: { start.starts(with: $0.mark) }) else { return nil }
        self = found
    }

    private var mark: [UInt8] {
        switch self {
        case .gzip: [0x1f, 0x8b]
        case .zstd: [0x28, 0xb5, 0x2f, 0xfd]
        case .archive: Array("PGDMP".utf8)
        case .tar: Array("toc.d".utf8)
        }
    }
}
