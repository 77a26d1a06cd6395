import EngineTypes
import Estate
package import FoundationEssentials

extension ImageUpdateState {
    /// Records a deployment's images as finished updates, so that `trivet update rollback` can undo them.
    ///
    /// - Parameter images: the new images, by the service's name within the stack.
    package mutating func note(
        _ images: [String: String],
        in stack: String,
        point: RestorePoint?,
        units: [UpdateUnit],
        now: Date
    ) {
        for unit in units where unit.settings.stack == stack && active[unit.name] == nil {
            guard let image = images[String(unit.name.dropFirst(stack.count + 1))] else { continue }
            let offer = Offer(from: unit.image, image: image, since: now, isTold: true)
            var run = UpdateRun(unit, offer, image: image, before: unit.lead.image, now: now)
            run.mark = markOfFailedDeployment(of: unit, now: now) ?? point
            run.addedVolumes = AddedVolumes(mountedBy: unit.services)
            run.phase = .over
            run.outcome = "\(offer.change), requested by a deployment"
            runs[unit.name] = run
        }
    }

    /// Rejects the images that an operator's rollback leaves, if an automatic update would bring them back at once.
    package mutating func noteRollback(to target: ReleaseSpecs, of units: [UpdateUnit], by who: String) {
        for unit in units where unit.settings.policy == .auto {
            let restored: String? = target[unit.name]?["TaskTemplate"]["ContainerSpec"]["Image"].text
            guard let restored, ImageReference.origin(of: restored) != unit.image else { continue }
            refuse(unit.image, in: unit.settings.stack, because: "\(who) rolled it back")
        }
    }

    /// Returns the restore point of an attempt within the last day that left the old image running. Its migration may
    /// have changed the data all the same.
    private func markOfFailedDeployment(of unit: UpdateUnit, now: Date) -> RestorePoint? {
        guard let earlier = runs[unit.name], earlier.failure == nil, earlier.before == unit.lead.image,
            let mark = earlier.mark, now.timeIntervalSince(mark.time) < 86_400
        else { return nil }
        return mark
    }
}
