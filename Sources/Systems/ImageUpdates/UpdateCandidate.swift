/// A group of services that share an image, and the newer image that is available for them.
package struct UpdateCandidate: Sendable {
    package var unit: UpdateUnit
    package var offer: ImageUpdateState.Offer

    package init(unit: UpdateUnit, offer: ImageUpdateState.Offer) {
        self.unit = unit
        self.offer = offer
    }

    /// Orders updates by priority: manual requests, then the operator's own images, then stateless services, then the
    /// longest wait.
    func precedes(_ other: UpdateCandidate) -> Bool {
        if offer.isAsked != other.offer.isAsked { return offer.isAsked }
        if unit.isOwn != other.unit.isOwn { return unit.isOwn }
        if unit.written.isEmpty != other.unit.written.isEmpty { return unit.written.isEmpty }
        if offer.since != other.offer.since { return offer.since < other.offer.since }
        return unit.name < other.unit.name
    }
}
