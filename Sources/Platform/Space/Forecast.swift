package import FoundationEssentials

/// A measurement of a disk's usage at one point in time.
package struct FillSample: Sendable, Equatable, Codable {
    package var time: Date
    /// The used space in bytes.
    package var used: Int

    package init(time: Date, used: Int) {
        self.time = time
        self.used = used
    }
}

/// Predicts when a disk will be full. The growth rate is the median slope between all pairs of samples (the Theil-Sen
/// estimator), so one large temporary file or one cleanup does not distort it.
package enum Forecast {
    /// How far ahead the forecast looks, in seconds. A disk that would fill up later gets no forecast.
    package static let horizon: Double = 60 * 86400
    private static let day: Double = 86400
    /// The maximum number of disk usage samples in a forecast. The limit keeps the comparison of all pairs fast, and
    /// still leaves one sample every few hours.
    private static let maxSamples = 120
    private static let minSamples = 12

    /// Predicts when a disk will be full, from the growth of its usage.
    ///
    /// - Parameter limit: the usage in bytes at which the disk counts as full.
    /// - Returns: the predicted time, or nil if the disk will not be full soon or there are too few samples.
    package static func full(_ samples: [FillSample], used: Int, limit: Int, now: Date) -> Date? {
        guard limit > 0 else { return nil }
        guard used < limit else { return now }
        guard let slope = slope(samples.filter { $0.time <= now }), slope > 0 else { return nil }
        let seconds = Double(limit - used) / slope
        return seconds <= horizon ? now.addingTimeInterval(seconds) : nil
    }

    /// Returns the growth rate in bytes per second.
    static func slope(_ samples: [FillSample]) -> Double? {
        let all = samples.sorted { $0.time < $1.time }
        guard all.count >= minSamples, let first = all.first, let last = all.last,
            last.time.timeIntervalSince(first.time) >= day
        else { return nil }
        let some = thinned(all)
        var slopes: [Double] = []
        for (index, early) in some.enumerated() {
            for late in some.dropFirst(index + 1) {
                let seconds = late.time.timeIntervalSince(early.time)
                if seconds > 0 { slopes.append(Double(late.used - early.used) / seconds) }
            }
        }
        slopes.sort()
        return slopes.isEmpty ? nil : slopes[slopes.count / 2]
    }

    private static func thinned(_ samples: [FillSample]) -> [FillSample] {
        guard samples.count > maxSamples else { return samples }
        return (0..<maxSamples).map { samples[$0 * (samples.count - 1) / (maxSamples - 1)] }
    }
}
