package import Engines
import Escaping
import Estate
import FoundationEssentials
import Planning

/// Pins the deployed images to the digests that the plan resolved.
/// See docs/internals/swarm.md, "Stacks and images".
extension Stack {
    /// Throws if a planned image has been rejected. An automatic update may have failed since the plan was made.
    func check(_ images: [String: String], over running: [Observed.Service]) async throws {
        let refused = try await StackQueries().refusedDigests(of: name)
        for there in running {
            let old = ImageReference(ImageReference.origin(of: there.image))
            let new = ImageReference(ImageReference.origin(of: images[there.name] ?? ""))
            guard old != new, old.repository == new.repository, refused.contains(where: { $0 == new.digest }) else {
                continue
            }
            throw Failure(
                .refused,
                "an update rejected the new image of \(name)_\(there.name) after this plan was made",
                next: "run the same command again to deploy with the previous image"
            )
        }
    }

    /// Throws if a built image would give way to a pulled one only because its build has become unusable. The pulled
    /// image may be a stranger's.
    func checkBuilds(over running: [Observed.Service]) throws {
        for service in services {
            guard let problem = service.buildProblem, let there = running.first(where: { $0.name == service.name }),
                ServiceBuild.isBuilt(there.image.bytes(before: "@"))
            else { continue }
            throw Failure(
                .refused,
                "\(name)_\(service.name) runs an image that Trivet has built, and cannot be built again",
                words: problem,
                next: "correct its `build`, or remove that section to pull \(service.image) instead"
            )
        }
    }

    /// Parses Docker's `config.json` into logins by registry server.
    package static func logins(_ text: String) -> [String: Docker.Login] {
        struct Configuration: Decodable {
            struct Entry: Decodable { var auth: String }
            var auths: [String: Entry]?
        }
        let read = try? JSONDecoder().decode(Configuration.self, from: Data(text.utf8))
        return (read?.auths ?? [:]).reduce(into: [:]) { logins, entry in
            let token = Data(base64Encoded: entry.value.auth).map { String(decoding: $0, as: UTF8.self) } ?? ""
            let parts = token.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 2 else { return }
            logins[ImageReference.canonicalServer(entry.key)] = Docker.Login(
                server: entry.key,
                user: parts[0],
                password: parts[1]
            )
        }
    }

    func isPaused(_ service: Service, among running: [Observed.Service]) -> Bool {
        pause(of: service, among: running) != nil
    }

    /// Whether a deployment leaves the service as it is. It then keeps its current values, so that newer defaults do
    /// not restart its tasks.
    func isUnchanged(_ there: Observed.Service, images: [String: String]) -> Bool {
        images[there.name] ?? there.image == there.image
            && services.contains { $0.name == there.name && $0.configuration == there.configuration }
    }

    /// Whether an edit in a mounted directory replaces the service's tasks.
    func restartsForEdits(_ there: Observed.Service) -> Bool {
        services.contains { $0.name == there.name && $0.mountedFilesLabel(over: there) != there.mountedFiles }
    }

    /// Whether a deployment may replace the service's tasks.
    func isReplaced(_ there: Observed.Service, images: [String: String]) -> Bool {
        !isUnchanged(there, images: images) || restartsForEdits(there)
    }

    /// Builds the Compose document to deploy. It uses the plan's images and keeps paused services stopped.
    func document(images: [String: String], over running: [Observed.Service], forDocker version: String) throws
        -> StackDocument
    {
        var document = try StackDocument(text.reveal())
        document.fit(toDocker: version)
        for (service, image) in images { document.setImage(image, of: service) }
        for service in services {
            if let digest = loginDigest(of: service) { document.setLabel(Labels.login, to: digest, of: service.name) }
            if let files = service.mountedFilesLabel(over: running.first(where: { $0.name == service.name })) {
                document.setLabel(Labels.mountedFiles, to: files, of: service.name)
                document.setContainerLabel(Labels.mountedFiles, to: files, of: service.name)
            }
        }
        for there in running {
            let stays = isUnchanged(there, images: images)
            if stays, let timeout = there.healthTimeout {
                document.setHealthTimeout(nanoseconds: timeout, of: there.name)
            }
            // The edited files may name the databases' host.
            if stays, !restartsForEdits(there) { document.setDatabaseAddress(there.databaseAddress, of: there.name) }
            if stays, let delay = there.restartDelay { document.setRestartDelay(nanoseconds: delay, of: there.name) }
            if let hold = there.hold, hold.hasRollback {
                for (label, value) in try hold.labels() { document.setLabel(label, to: value, of: there.name) }
            }
            document.preserveExitState(
                of: there.name,
                label: there.ended,
                condition: stays ? there.restart : nil,
                isIdle: there.runningTasks == 0
            )
        }
        for service in services where isPaused(service, among: running) {
            if let replicas = service.replicas { document.pause(service.name, replicas: replicas) }
            if pause(of: service, among: running) == .byFile {
                document.setLabel(Labels.pausedByFile, to: "yes", of: service.name)
            }
        }
        return document
    }
}
