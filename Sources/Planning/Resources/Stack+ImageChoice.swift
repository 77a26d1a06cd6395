package import Estate

/// Chooses the image that a deployment gives each service. A followed image moves with its tag, and any other keeps its
/// digest. See docs/internals/swarm.md, "Resolving image tags".
extension Stack {
    /// Returns the pinned image of each service. A service is absent if its line has a digest, or if none is known.
    package func images(from observed: Observed) -> [String: String] {
        services.reduce(into: [:]) { images, service in
            guard let image = image(of: service, observed), ImageReference(image).digest != nil else { return }
            images[service.name] = image
        }
    }

    /// Returns the services that need their registry for more than a followed tag, each with its last image.
    package func servicesToResolve(over observed: Observed) -> [Service] {
        services.compactMap { (service: Service) -> Service? in
            let needsHistory: Bool = !service.isFollowed || mayReturnToRelease(service, observed)
            guard needsHistory, ImageReference(service.image).digest == nil else { return nil }
            var service = service
            service.lastImage = lastImage(of: service, observed)
            return (service.lastImage != nil || unchangedImage(of: service, observed) == nil) ? service : nil
        }
    }

    /// Returns the running services that have no digest and are not followed. Swarm pulls their tag for every new task.
    package func unpinnedServices(in observed: Observed) -> [Observed.Service] {
        observed.services.filter { deployed in
            deployed.origin.digest == nil && services.contains { !$0.isFollowed && $0.accepts(deployed.origin) }
        }
    }

    /// Gives the services that run without a digest the one of their containers, as their last image.
    ///
    /// - Parameter digests: the `name@digest` references of the images that run, by the service's full name.
    package func pinning(_ digests: [String: [String]], over observed: Observed) -> Stack {
        var stack = self
        for deployed in unpinnedServices(in: observed) {
            let running = deployed.origin
            let references: [String] = digests["\(name)_\(deployed.name)"] ?? []
            let own = references.first { reference in
                ImageReference(String(reference.prefix { $0 != "@" })).repository == running.repository
            }
            guard let own, let digest = ImageReference(own).digest else { continue }
            for (index, service) in stack.services.enumerated() where !service.isFollowed && service.accepts(running) {
                guard service.name == deployed.name || service.lastImage == nil else { continue }
                stack.services[index].lastImage = running.pinned(to: digest)
            }
        }
        return stack
    }

    /// Warns of each service that stays on an earlier tag, because the image that its line names was rolled back.
    package func rejectionWarnings(over observed: Observed) -> [String] {
        services.compactMap { (service: Service) -> String? in
            guard !service.isJob, let digest = observed.published[service.image], observed.refuses(digest),
                let deployed = observed.service(named: service.name), kept(of: service, observed) == deployed.image,
                !service.continues(deployed.origin, declared: deployed.declaredImage)
            else { return nil }
            let pinned = ImageReference(service.image).pinned(to: digest)
            return
                "\(name)_\(service.name) stays at \(deployed.origin.version), because \(service.image) was rejected. "
                + "Write the version that runs into the Compose file, or set `image: \(pinned)` to try again."
        }
    }

    private func image(of service: Service, _ observed: Observed) -> String? {
        let wanted = ImageReference(service.image)
        guard wanted.digest == nil else { return nil }
        if let last = lastImage(of: service, observed), Self.isAvailable(last, for: service, observed) { return last }
        if let kept = kept(of: service, observed) { return kept }
        let deployed: ImageReference? = observed.service(named: service.name)?.origin
        let running: String? = deployed?.tag == wanted.tag ? deployed?.digest : nil
        let digest: String? = observed.published[service.image] ?? running
        return digest.map { wanted.pinned(to: $0) }
    }

    /// Returns the running image if the service should keep it instead of following its tag.
    func kept(of service: Service, _ observed: Observed) -> String? {
        let wanted = ImageReference(service.image)
        let published = observed.published[service.image]
        guard wanted.digest == nil else { return nil }
        if let unchanged = unchangedImage(of: service, observed) { return unchanged }
        let good = observed.services.filter {
            $0.origin.repository == wanted.repository && !observed.refuses($0.origin.digest)
        }
        // Reuse the digest of another running service with the same `image`. This applies to a new service, and to a
        // job whose own digest an automatic update has since rejected.
        let sibling = good.first { other in services.contains { $0.name == other.name && $0.image == service.image } }
        guard let deployed = good.first(where: { $0.name == service.name }) ?? sibling else { return nil }
        if observed.refuses(published) { return deployed.image }
        guard service.isFollowed, service.continues(deployed.origin, declared: deployed.declaredImage) else {
            return nil
        }
        let runsAnotherAllowedTag = deployed.origin.tag != wanted.tag
        let hasTagMoved = published != nil && published != deployed.origin.digest
        let runsCurrentDigest = deployed.origin.digest != nil && !hasTagMoved
        return (runsAnotherAllowedTag || runsCurrentDigest) ? deployed.image : nil
    }

    /// Returns the image that the stack already runs for a line that is not followed. It may be that of another
    /// service, such as the one that this service replaces.
    private func unchangedImage(of member: Service, _ observed: Observed) -> String? {
        let service = lead(of: member)
        let wanted = ImageReference(service.image)
        guard !service.isFollowed, wanted.digest == nil else { return nil }
        let matching = observed.services.filter { service.continues($0.origin, declared: $0.declaredImage) }
        if let own = matching.first(where: { $0.name == service.name }) {
            return own.origin.digest == nil ? (service.lastImage ?? own.image) : own.image
        }
        let isNew = observed.service(named: service.name) == nil
        let others = matching.filter { (other: Observed.Service) -> Bool in
            guard other.origin.digest != nil, !observed.refuses(other.origin.digest) else { return false }
            guard let written = services.first(where: { $0.name == other.name }) else { return true }
            // A job keeps the image of a failed deployment, which the next attempt must be able to replace.
            if written.isJob, !isNew { return false }
            return written.image == service.image || other.origin.tag == wanted.tag
        }
        let departed = others.first { other in !services.contains { $0.name == other.name } }
        return (departed ?? others.first)?.image
    }

    /// Returns the image that a service ran before a recovery, before it was removed, or before its line changed.
    private func lastImage(of member: Service, _ observed: Observed) -> String? {
        if observed.service(named: member.name) == nil, let recovered = member.lastImage { return recovered }
        let service = lead(of: member)
        if observed.service(named: service.name) == nil, let recovered = service.lastImage { return recovered }
        if mayReturnToRelease(service, observed) { return lastRelease(of: service, observed) }
        guard !service.isFollowed, unchangedImage(of: service, observed) == nil else { return nil }
        let matching: [PastImage] = (observed.past ?? []).filter { (past: PastImage) -> Bool in
            let image = ImageReference(past.image)
            return service.continues(image, declared: past.declared) && !observed.refuses(image.digest)
        }
        return (matching.first { $0.service == service.name } ?? matching.first)?.image
    }

    /// Whether a followed service may have run another tag than that of its line before the stack was removed.
    private func mayReturnToRelease(_ service: Service, _ observed: Observed) -> Bool {
        service.isFollowed && observed.services.isEmpty && (service.takesReleases == true || service.tags != nil)
    }

    /// Returns the image of that other tag, which the service would have kept without the removal.
    private func lastRelease(of service: Service, _ observed: Observed) -> String? {
        let own: [PastImage] = (observed.past ?? []).filter { $0.stack == name }
        // The history has no entry for a job that shares its application's image.
        let ofLine: PastImage? = own.first { $0.declared == service.image }
        guard let last = own.first(where: { $0.service == service.name }) ?? ofLine else { return nil }
        let image = ImageReference(last.image)
        let isOtherTag: Bool = image.tag != ImageReference(service.image).tag
        return isOtherTag && service.continues(image, declared: last.declared) ? last.image : nil
    }

    /// Returns the service whose image a job shares, because a migration must have the version of its application.
    private func lead(of service: Service) -> Service {
        guard service.isJob, !service.isFollowed else { return service }
        return services.first { !$0.isJob && !$0.isFollowed && $0.image == service.image } ?? service
    }

    /// Whether the registry still has an image that last ran. A registry that does not respond is assumed to have it.
    private static func isAvailable(_ lastImage: String, for service: Service, _ observed: Observed) -> Bool {
        observed.published[lastImage] != nil || observed.published[service.image] == nil
    }
}

/// Describes the chosen images in a plan.
extension Stack {
    /// Returns the remark that follows a service's new image, or an empty text if it has never run that line.
    func history(of service: Service, _ observed: Observed) -> String {
        guard let last = lastImage(of: service, observed) else { return "" }
        return Self.isAvailable(last, for: service, observed)
            ? ", pinned to the image that last ran" : "; the image that last ran is not available from its registry"
    }

    /// Returns the line about a running service's new image, or nil if its image stays.
    func imageChange(of service: Service, _ deployed: Observed.Service, _ observed: Observed) -> String? {
        let old = deployed.origin
        let new = ImageReference(service.image)
        let kept = kept(of: service, observed)
        if kept == deployed.image || (service.isJob && kept != nil) { return nil }
        if old.digest == nil, kept != nil, kept == service.lastImage {
            return "\(service.name): restarts with the image that it runs, which is now pinned to its digest"
        }
        if old.tag != new.tag {
            return
                "\(service.name): image \(old.tag ?? deployed.image) → \(service.image)\(history(of: service, observed))"
        }
        guard let digest = target(of: service, observed).digest, digest != old.digest else { return nil }
        return "\(service.name): image \(new.tag ?? service.image): \(Self.short(old.digest)) → \(Self.short(digest))"
    }

    /// Returns the new image of each service that could migrate the stack's data. New builds of the operator's own
    /// images do not count.
    func riskyImages(over observed: Observed) -> [String: String] {
        let keepsFiles: Bool =
            services.contains { $0.keepsFiles == true } || observed.services.contains { $0.hasImageVolumes == true }
        guard usesDatabases == true || keepsFiles else { return [:] }
        var images: [String: String] = [:]
        for service in deployedServices {
            let new = target(of: service, observed)
            let text: String = new.tag.flatMap { tag in new.digest.map { "\(tag)@\($0)" } } ?? service.image
            guard let deployed = observed.service(named: service.name) else {
                let last: ImageReference? = lastImage(of: service, observed).map { ImageReference($0) }
                if let last, last.digest != new.digest { images[service.name] = text }
                continue
            }
            let old = deployed.origin
            let isOwn = service.isFollowed && service.pullsAlways != true
            let isOwnBuild = (isOwn && old.tag == new.tag) || ServiceBuild.isBuilt(service.image)
            let isSame = old.digest == nil ? old.tag == new.tag && !service.isFollowed : old.digest == new.digest
            if !isOwnBuild, !isSame, imageChange(of: service, deployed, observed) != nil { images[service.name] = text }
        }
        return images
    }

    private func target(of service: Service, _ observed: Observed) -> ImageReference {
        ImageReference(ImageReference.origin(of: image(of: service, observed) ?? service.image))
    }

    private static func short(_ digest: String?) -> String { digest.map { "\($0.prefix(19))…" } ?? "no digest" }
}

extension Stack.Observed {
    func refuses(_ digest: String?) -> Bool { refused?.contains { $0 == digest } ?? false }

    fileprivate func service(named name: String) -> Service? { services.first { $0.name == name } }
}

extension Stack.Observed.Service {
    var origin: ImageReference { ImageReference(ImageReference.origin(of: image)) }
}

extension Stack.Service {
    /// Whether an image stems from the service's line, either directly or through an update or a release.
    ///
    /// - Parameter declared: the value of the label ``Labels/declaredImage`` with which the image was deployed.
    fileprivate func continues(_ other: ImageReference, declared: String?) -> Bool {
        let isReleased = takesReleases == true && declared == image
        return accepts(other) || (isReleased && other.repository == ImageReference(image).repository)
    }
}
