package import FoundationEssentials

/// Hourly samples of the volumes' sizes over eight days, from which their growth is computed.
package struct VolumeHistory: Sendable, Equatable, Codable {
    package struct Sample: Sendable, Equatable, Codable {
        package var time: Date
        package var size: Int
    }

    private static let hour: Double = 3600
    private static let days: Double = 8 * 86400

    private var samples: [String: [Sample]] = [:]

    package init() {}

    /// Records at most one sample per volume and hour, and forgets volumes that no longer exist.
    package mutating func note(_ sizes: [String: Int], at now: Date) {
        samples = samples.filter { sizes[$0.key] != nil }
        for (name, size) in sizes {
            // Drop old samples and those dated in the future. A clock that was ahead leaves the latter, and they would
            // block new samples.
            var kept = (samples[name] ?? []).filter { $0.time <= now && now.timeIntervalSince($0.time) < Self.days }
            let newest = kept.last.map { now.timeIntervalSince($0.time) } ?? .infinity
            if newest >= Self.hour - 60 { kept.append(Sample(time: now, size: size)) }
            samples[name] = kept
        }
    }

    /// Returns the growth in bytes per day over roughly the last day, or nil with less than six hours of history.
    package func growth(of name: String, size: Int, at now: Date) -> Int? {
        let old = (samples[name] ?? []).filter { now.timeIntervalSince($0.time) >= 6 * Self.hour }
        guard let then = old.min(by: { Self.distance($0, now) < Self.distance($1, now) }) else { return nil }
        return Int(Double(size - then.size) / now.timeIntervalSince(then.time) * 86400)
    }

    private static func distance(_ sample: Sample, _ now: Date) -> Double {
        abs(now.timeIntervalSince(sample.time) - 86400)
    }
}
