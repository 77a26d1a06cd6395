import Escaping
import Glibc

/// An IPv6 address or a range of them in CIDR form, such as `2001:db8:7::/56`.
package struct IPv6Range: Sendable, Equatable, Hashable {
    /// The sixteen bytes of the range's first address.
    private let base: [UInt8]
    package let length: Int

    /// Returns nil unless the text is an address, optionally followed by `/0` to `/128`.
    package init?(_ text: String) {
        let halves = text.splitBytes(at: "/", keepingEmpty: true)
        guard halves.count <= 2, let address = Self.bytes(of: String(halves[0])),
            let length = halves.count == 2 ? Int(halves[1]) : 128, (0...128).contains(length)
        else { return nil }
        self.length = length
        base = Self.masked(address, to: length)
    }

    package static func isAddress(_ text: String) -> Bool { bytes(of: text) != nil }

    package func contains(_ address: String) -> Bool {
        Self.bytes(of: address).map { Self.masked($0, to: length) } == base
    }

    private static func bytes(of address: String) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: 16)
        guard !address.utf8.contains(0), unsafe inet_pton(AF_INET6, address, &bytes) == 1 else { return nil }
        return bytes
    }

    private static func masked(_ address: [UInt8], to length: Int) -> [UInt8] {
        address.enumerated().map { index, byte in
            let keptBits = min(8, max(0, length - 8 * index))
            return byte & ~(UInt8.max >> keptBits)
        }
    }
}

extension IPv6Range: CustomStringConvertible {
    package var description: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        _ = unsafe inet_ntop(AF_INET6, base, &text, socklen_t(INET6_ADDRSTRLEN))
        let address = String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        return length == 128 ? address : "\(address)/\(length)"
    }
}
