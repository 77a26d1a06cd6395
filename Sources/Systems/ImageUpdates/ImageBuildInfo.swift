package import EngineTypes
import FoundationEssentials

/// The properties of a published image that decide whether it is an update of another one.
package struct ImageBuildInfo: Sendable {
    /// The start of 2013, when Docker appeared. Reproducible builds claim a fixed earlier date, such as 1970.
    private static let earliestBuild = 1_356_998_400.0

    package var facts: ImageFacts
    private var manifests: [String]
    /// The day of the build in seconds since 1970, or nil if it is unknown.
    private var built: Double?

    package init(_ image: Registry.Image) {
        facts = ImageFacts(image.config)
        manifests = image.manifests
        let day = String((image.created ?? "").prefix(10))
        let date = try? Date.ISO8601FormatStyle().parse("\(day)T00:00:00Z")
        if let seconds = date?.timeIntervalSince1970, seconds >= Self.earliestBuild { built = seconds }
    }

    /// Whether the images differ only in attestations, or for architectures that no host can have.
    package func hasSameContent(as other: ImageBuildInfo) -> Bool { !manifests.isEmpty && manifests == other.manifests }

    /// Whether this image was clearly built before the other one. Publishers rebuild several versions in any order,
    /// and an operator's reverted commit gets the date of its cached layers.
    package func predates(_ other: ImageBuildInfo, isOwn: Bool) -> Bool {
        guard let built, let later = other.built else { return false }
        let toleratedDays: Double = isOwn ? 90 : 1
        return later - built > toleratedDays * 86_400
    }
}
