/// The disk usage thresholds for cleaning up and for refusing deployments, as fractions from 0 to 1.
///
/// The estate file has no keys for them, because they suit disks from 20 GB to 2 TB. For testing, `space` in
/// `/etc/trivet/agent.json` overrides them until the next apply.
package struct SpaceRules: Sendable, Equatable, Codable {
    package static let standard = SpaceRules()

    /// The fraction of disk usage at which the agent starts pruning unused data.
    package var tidyAt = 0.8
    /// The fraction of disk usage at which deployments are refused.
    package var refuseAt = 0.92
    /// The seconds for which an image is kept after it first appeared or was last used, in case it is about to run.
    package var grace = 1800

    package init() {}
}
