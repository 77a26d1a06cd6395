import Estate

/// A volume that has reached, or nearly reached, its quota.
package struct FullVolume: Sendable, Equatable, Codable {
    /// The volume's name, or nil for the registry's directory.
    package var name: String?
    /// The used space in bytes.
    package var size: Int
    package var quota: Int

    /// Returns nil unless the volume has used at least 95 % of its quota.
    package init?(_ name: String?, size: Int?, quota: Int?) {
        guard let size, let quota, quota > 0, Double(size) >= Self.share * Double(quota) else { return nil }
        self.name = name
        self.size = size
        self.quota = quota
    }

    private static let share = 0.95

    package var problem: String {
        let room = "\(ByteCount.text(size)) of \(ByteCount.text(quota))"
        guard let name else {
            return
                "the registry is full: \(room), so no image can be pushed; run `trivet image prune`, or raise `registry.quota` in the estate file"
        }
        return "the volume \(name) is full: \(room); raise its `quota` in the estate file"
    }
}
