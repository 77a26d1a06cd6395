/// A unit, and the newer image that waits for it.
package struct UpdateCandidate: Sendable {
    package var unit: UpdateUnit
    package var offer: UpdateMemory.Offer

    /// The operator's requests come first, then the operator's own images, then units without data, then the longest wait.
    func precedes(_ other: UpdateCandidate) -> Bool {
        if offer.isAsked != other.offer.isAsked { return offer.isAsked }
        if unit.isOwn != other.unit.isOwn { return unit.isOwn }
        if unit.written.isEmpty != other.unit.written.isEmpty { return unit.written.isEmpty }
        if offer.since != other.offer.since { return offer.since < other.offer.since }
        return unit.name < other.unit.name
    }
}
