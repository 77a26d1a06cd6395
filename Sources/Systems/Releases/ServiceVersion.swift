package import EngineTypes
import Escaping
package import Estate
import Planning

/// The properties by which two versions of a service differ.
package struct ServiceVersion: Sendable, Equatable, Codable {
    /// Precedes the configuration label of a service that a rollback has given other routes or ports than it had. No
    /// plan then takes the service for up to date.
    static let alteredPrefix = "restored "

    private var configuration: String
    /// The image in its original registry.
    private var image: String
    private var files: String?
    private var isPaused: Bool?

    init(_ service: Docker.Service) {
        let labels: [String: String] = service.spec.labels ?? [:]
        configuration = (labels[Labels.configuration] ?? "").trimmingBytePrefix(Self.alteredPrefix)
        image = ImageReference.origin(of: service.image)
        files = labels[Labels.mountedFiles]
        isPaused = labels[Labels.paused] == nil ? nil : true
    }

    /// Returns the versions of the services that keep running, by full name. A rollback leaves jobs alone.
    package static func all(of services: [Docker.Service]) -> [String: ServiceVersion] {
        var versions: [String: ServiceVersion] = [:]
        for service in services where !service.isJob { versions[service.spec.name] = ServiceVersion(service) }
        return versions
    }

    /// Describes how a stack has changed, such as `web: 1.4 → 1.5`. A paused service does not count as changed.
    static func changes(from old: [String: Self], to new: [String: Self], in stack: String) -> [String] {
        Set(old.keys).union(new.keys).sorted().compactMap { (name: String) -> String? in
            let short: String = name.trimmingBytePrefix("\(stack)_")
            guard let before = old[name] else { return "\(short): new" }
            guard let after = new[name] else { return "\(short): removed" }
            return after.change(from: before).map { "\(short): \($0)" }
        }
    }

    private func change(from old: ServiceVersion) -> String? {
        var parts: [String] = []
        let (before, after) = (ImageReference(old.image), ImageReference(image))
        if before.tag == after.tag {
            if before.digest != after.digest { parts.append("new image") }
            if old.configuration != configuration { parts.append("settings") }
        } else if ServiceBuild.isBuilt(image.bytes(before: "@")) {
            parts.append("new build")
        } else {
            let isSameRepository: Bool = before.repository == after.repository
            let old: String =
                isSameRepository ? before.version : ImageReference.short("\(before.repository):\(before.version)")
            parts.append("\(old) → \(isSameRepository ? after.version : ImageReference.short(image))")
        }
        if old.files != files { parts.append("files") }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }
}

extension Docker.Service {
    package var routeHosts: [String] { RouteLabel.parse(spec.labels?[Labels.routes] ?? "").map(\.host) }
    package var isJob: Bool { spec.labels?[Labels.run] != nil }
    package var origin: ImageReference { ImageReference(ImageReference.origin(of: image)) }
    /// The mounts on which the service can store persistent data.
    package var written: [Mount] { mounts.filter { $0.isReadOnly != true && $0.kind != "tmpfs" } }

    /// Whether the service's definition has a health check. Its image may have one even if this is false.
    package var hasHealthCommand: Bool {
        let kind: String? = spec.taskTemplate?.containerSpec?.health?.test?.first
        return kind != nil && kind != "NONE"
    }

    /// Whether the service should have tasks.
    package var isWanted: Bool { spec.mode?.replicated?.replicas != 0 }

    /// Whether Swarm has paused or rolled back the service's last update.
    package var hasFailedUpdate: Bool { updateStatus?.state == .paused || updateStatus?.state?.isRollback == true }
}
