/// A certificate's validity period, in seconds since 1970. Depending on the certificate authority, it may be three
/// months or one day.
package struct CertificateLifetime: Sendable, Equatable {
    package var from: Int
    package var until: Int

    package init(from: Int, until: Int) {
        self.from = from
        self.until = until
    }

    /// Whether less than a third of the lifetime remains, which is also when Caddy renews.
    func isDue(now: Int) -> Bool { until - now < (until - from) / 3 }

    /// Returns a phrase such as `expires in 5 hours` in the last quarter of the lifetime, and nil before. Caddy
    /// normally renews when a third remains.
    package func ending(now: Int) -> String? {
        let left = Double(until) - Double(now)
        guard left < (Double(until) - Double(from)) / 4 else { return nil }
        guard left > 0 else { return "has expired" }
        return left < 2 * 86400 ? "expires in \(Int(left / 3600)) hours" : "expires in \(Int(left / 86400)) days"
    }
}
