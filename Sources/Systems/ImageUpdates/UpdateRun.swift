import EngineTypes
import Estate
package import FoundationEssentials

/// One image update of an ``UpdateUnit``. It chooses the image, and a ``Release`` rolls that out and checks it.
package struct UpdateRun: Sendable, Equatable, Codable {
    package enum Phase: String, Sendable, Codable { case updating, goingBack, over }

    package var stack: String
    package var services: [String]
    package var routes: [String]
    package var offer: ImageUpdateState.Offer
    /// The reference of the new image for Swarm. It may point to a copy in the estate's registry.
    package var image: String
    /// The reference of the previous image, for a rollback. It may point to a copy in the estate's registry.
    package var before: String
    package var began: Date
    /// The seconds for which the new image is monitored before the update counts as successful.
    package var trial: Int
    package var isOwn: Bool
    package var addedVolumes: AddedVolumes?
    var hasHealthCheck: Bool?
    package var phase = Phase.updating
    /// The number of the release that carries out this phase, or nil if none has begun yet.
    package var release: Int?
    /// The operator or token that has asked for this phase, or nil for an automatic update.
    package var who: String?
    /// The reason for the rollback.
    package var failure: String?
    package var outcome: String?
    /// Whether the previous image failed too after the rollback.
    package var isStranded = false
    /// Whether the application responded although the rollback failed. Its data must then not be rolled back lightly.
    package var responds: Bool?

    /// Whether the following properties are still empty. They describe the stack before the update, because a release
    /// that takes the update up again could no longer measure that.
    package var isUnmeasured: Bool?
    package var mark: RestorePoint?
    /// The IDs of the tasks that existed when this phase began.
    package var known: [String] = []
    /// The number of server errors on the routes in the ten minutes before the update.
    package var errorsBefore = 0
    /// The routes whose front page responded. They count only if ``pages`` is nil.
    var probed: [String] = []
    var pages: [PageCheck]?
    /// The routes whose ports accepted no connection before the update.
    var closedBefore: [String]?

    package init(_ unit: UpdateUnit, _ offer: ImageUpdateState.Offer, image: String, before: String, now: Date) {
        stack = unit.settings.stack
        services = unit.services.map(\.spec.name)
        routes = unit.routes
        self.offer = offer
        self.image = image
        self.before = before
        began = now
        trial = unit.settings.rule.trial
        isOwn = unit.isOwn
        hasHealthCheck = unit.services.contains { $0.hasHealthCommand }
        who = offer.askedBy
        isUnmeasured = true
    }

    /// Returns the release that carries out the current phase. It has a baseline only if the update has been measured.
    package func makeRelease(of unit: String, now: Date) -> Release {
        let isRollback: Bool = phase == .goingBack
        let kind: ReleaseOrigin.Kind = isRollback ? .rollback : offer.release == nil ? .update : .token
        var release = Release(of: stack, by: ReleaseOrigin(kind, who: who ?? "agent"), at: now)
        release.image = ImageChange(
            unit: unit,
            services: services,
            from: isRollback ? image : before,
            to: isRollback ? before : image,
            addedVolumes: addedVolumes,
            run: "update-\(Int(began.timeIntervalSince1970))",
            isRollback: isRollback
        )
        release.trial = trial
        release.baseline.pages = pages ?? probed.map { PageCheck.frontPage(of: $0) }
        guard !isRollback else { return release }
        release.baseline.closed = closedBefore ?? []
        release.baseline.errors = errorsBefore
        release.known = known
        release.restorePoint = mark
        return release
    }

    /// Records the release that has begun, and keeps its measurements.
    package mutating func attach(_ begun: Release) {
        release = begun.number
        guard isUnmeasured == true, phase == .updating else { return }
        isUnmeasured = nil
        (mark, known) = (begun.restorePoint, begun.known)
        (pages, closedBefore, errorsBefore) = (begun.baseline.pages, begun.baseline.closed, begun.baseline.errors)
    }
}
