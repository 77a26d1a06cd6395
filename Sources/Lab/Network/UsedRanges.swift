package import Estate
import FoundationEssentials

/// Finds the IP ranges that this machine's interfaces and routes use, so that a new lab can avoid them.
package enum UsedRanges {
    /// - Parameters:
    ///   - addresses: the output of `ip -j -4 addr`.
    ///   - routes: the output of `ip -j -4 route show table all`.
    package static func read(addresses: String, routes: String) throws -> [AddressRange] {
        let interfaces = try decode([Interface].self, addresses)
        let own = interfaces.flatMap(\.addr_info).map { "\($0.local)/\($0.prefixlen)" }
        let ways = try decode([KernelRoute].self, routes).map(\.dst)
        return (own + ways).compactMap { AddressRange($0) }
    }

    /// Returns the lowest free lab number whose two subnets overlap no used range, or nil if there is none.
    package static func freeNumber(used: [AddressRange], taken: Set<Int>) -> Int? {
        LabNetwork.numbers.first { number in
            let network = LabNetwork(number: number)
            let ours = [network.privateRange, network.outsideRange].compactMap { AddressRange($0) }
            return !taken.contains(number) && !ours.contains { range in used.contains { overlaps($0, range) } }
        }
    }

    /// Whether two ranges overlap. A `/0` range, such as a default route, is ignored.
    private static func overlaps(_ one: AddressRange, _ other: AddressRange) -> Bool {
        let shorter = min(one.length, other.length)
        guard shorter > 0 else { return false }
        let shift = UInt32(32 - shorter)
        return one.base >> shift == other.base >> shift
    }

    private static func decode<Value: Decodable>(_ type: Value.Type, _ text: String) throws -> Value {
        try JSONDecoder().decode(type, from: Data((text.isEmpty ? "[]" : text).utf8))
    }

    private struct Interface: Decodable {
        struct Address: Decodable {
            var local: String
            var prefixlen: Int
        }
        var addr_info: [Address]
    }

    private struct KernelRoute: Decodable {
        var dst: String
    }
}
