/// The removal of a resource that Trivet created and that the estate no longer needs.
package struct Retired: ResourceValue {
    package static let kind = "retired"

    /// An empty state. Nothing needs to be inspected, because the host's list of Trivet-created resources already shows
    /// that the resource exists.
    package struct Observed: Codable, Sendable, Equatable {
        package init() {}
    }

    package var target: ResourceID
    /// A warning about what the removal destroys.
    package var caution: String?

    package init(_ target: ResourceID, caution: String? = nil) {
        self.target = target
        self.caution = caution
    }

    package var name: String { target.description }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        Change(.remove, "remove", details: ["it is no longer part of the estate"], caution: caution)
    }
}
