import Escaping

/// A file, a link or a directory in a tar archive, as GNU tar writes and reads it.
package struct ArchiveEntry: Sendable, Equatable {
    package enum Content: Sendable, Equatable {
        case directory
        case link(to: String)
        case bytes([UInt8])
        case file(at: String, size: Int)
    }

    static let block = 512
    /// The two zero blocks that end a tar archive.
    package static let end = [UInt8](repeating: 0, count: 2 * block)

    package var name: String
    package var content: Content
    var mode: Int
    /// The modification time, as Unix time.
    var modified: Int

    package init(name: String, content: Content, mode: Int = 0o644, modified: Int = 0) {
        self.name = name
        self.content = content
        self.mode = mode
        self.modified = modified
    }

    package var size: Int {
        switch content {
        case .directory, .link: 0
        case .bytes(let bytes): bytes.count
        case .file(_, let size): size
        }
    }

    /// The zero bytes that pad the content to a whole block.
    package var padding: [UInt8] { Self.padding(behind: size) }

    /// The header blocks that precede the content, including those for long names.
    package var head: [UInt8] {
        let name = Array(name.utf8)
        let (kind, link): (Character, [UInt8]) =
            switch content {
            case .directory: ("5", [])
            case .link(let target): ("2", Array(target.utf8))
            case .bytes, .file: ("0", [])
            }
        return Self.long(link, "K") + Self.long(name, "L") + header(name, kind, size: size, link: link)
    }

    private static func padding(behind size: Int) -> [UInt8] {
        [UInt8](repeating: 0, count: (block - size % block) % block)
    }

    /// Returns the extra GNU tar entry for a name that exceeds the header's 100 bytes.
    private static func long(_ name: [UInt8], _ kind: Character) -> [UInt8] {
        guard name.count > 100 else { return [] }
        let entry = ArchiveEntry(name: "././@LongLink", content: .bytes(name + [0]))
        return entry.header(Array(entry.name.utf8), kind, size: entry.size, link: []) + name + [0] + entry.padding
    }

    private func header(_ name: [UInt8], _ kind: Character, size: Int, link: [UInt8]) -> [UInt8] {
        var header: [UInt8] = []
        func add(_ bytes: some Collection<UInt8>, _ width: Int) {
            header.append(contentsOf: bytes.prefix(width))
            header.append(contentsOf: [UInt8](repeating: 0, count: max(0, width - bytes.count)))
        }
        add(name, 100)
        for number in [mode, 0, 0] { add(Self.octal(number, 7), 8) }
        add(Self.length(size), 12)
        add(Self.octal(max(0, modified), 11), 12)
        add([UInt8](repeating: 32, count: 8), 8)
        add(String(kind).utf8, 1)
        add(link, 100)
        add("ustar  ".utf8, Self.block - header.count)
        let sum = header.reduce(0) { $0 + Int($1) }
        header.replaceSubrange(148..<155, with: Self.octal(sum, 6) + [0])
        return header
    }

    /// Encodes a file size. Eleven octal digits reach 8 GiB, so larger sizes use the binary format.
    private static func length(_ size: Int) -> [UInt8] {
        guard size >> 33 != 0 else { return octal(size, 11) }
        let binaryMarker: [UInt8] = [0x80, 0, 0, 0]
        let bigEndian = stride(from: 56, through: 0, by: -8).map { shift in UInt8(truncatingIfNeeded: size >> shift) }
        return binaryMarker + bigEndian
    }

    private static func octal(_ number: Int, _ width: Int) -> [UInt8] {
        Array(Digits.padded(number, to: width, radix: 8).utf8)
    }
}
