import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Platform
import Systems
import Timeouts

/// Finds and removes the images on this host that are no longer needed.
struct ImagePruner: Sendable {
    let docker: Docker.Client
    let peers: Peers
    let journal: Journal

    /// Returns the images that services use or may roll back to, from the local Swarm manager or else from a peer.
    ///
    /// - Throws: if no manager with a quorum responds, because the rollback images are then unknown.
    func wanted() async throws -> [String] {
        do {
            return try await localWanted()
        } catch {
            if let wanted: [String] = await peers.first(ImageUpdatesAPI.wantedImages) { return wanted }
            throw error
        }
    }

    /// - Parameter forAllReleases: whether to include every kept release, and not only each stack's previous one. Hosts
    ///   can pull the older images again.
    func localWanted(forAllReleases: Bool = false) async throws -> [String] {
        var released: [String] = []
        for history in try await docker.releaseHistories() {
            let recent: [Int?] = [history.current, history[history.current]?.previous]
            released += history.keptImages.filter { forAllReleases || recent.contains($0.release) }.map(\.image)
        }
        let stored = try await docker.numbered(labelled: Labels.updates).last
        let kept =
            try stored.map { try StatusCoding.decoder().decode(ImageUpdateState.self, from: Data($0.content)).kept }
            ?? []
        return try await kept + released
            + docker.services().flatMap { service in
                [service.spec, service.previousSpec].compactMap { $0?.taskTemplate?.containerSpec?.image }
            }
    }

    /// Returns the images that can be removed right now, least recently used first.
    func unneeded(grace: Int) async throws -> [HostImage] {
        // List containers last, to include any that is created from a listed image in the meantime.
        let images = try await docker.images()
        let wanted = try await wanted()
        let containers = try await docker.containers()
        let used = Set(containers.compactMap(\.imageID))
        let sightings = try await journal.note(images: Set(images.map(\.id)), used: used)
        let all = images.compactMap { image in sightings[image.id].map { image.onHost($0) } }
        return UnneededImages(used: used, named: containers.compactMap(\.image), wanted: wanted)
            .choose(from: all, now: TaskClock.date, grace: grace)
    }

    /// Records the current images and their use, so that their age is known when the disk fills up.
    func look() async throws {
        let images = try await docker.images()
        let used = Set(try await docker.containers().compactMap(\.imageID))
        _ = try await journal.note(images: Set(images.map(\.id)), used: used)
    }

    /// Removes an image by its references and without force, so Docker keeps an image that a container uses.
    ///
    /// - Returns: false if Docker refused to remove it.
    func remove(_ image: HostImage) async throws -> Bool {
        for reference in image.references {
            do {
                try await docker.remove(image: reference)
            } catch let failure as Docker.Failure where failure.code == .notFound {
                // Ignore a reference that is already gone: removing an image's last tag also removes its digest
                // references.
                continue
            } catch let failure as Docker.Failure where failure.code == .conflict {
                return false
            }
        }
        return true
    }
}

extension Docker.Image {
    func onHost(_ sighting: Journal.ImageUsageTimes) -> HostImage {
        HostImage(
            id: id,
            tags: (tags ?? []).filter { !$0.hasPrefix("<none>") },
            digests: (digests ?? []).filter { !$0.hasPrefix("<none>") },
            created: Date(timeIntervalSince1970: Double(created ?? 0)),
            seen: sighting.seen,
            used: sighting.used
        )
    }
}
