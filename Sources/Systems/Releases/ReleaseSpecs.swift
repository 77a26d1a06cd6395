package import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning

/// The services of a release as Docker had them, without its jobs. Their variables may hold secrets.
package struct ReleaseSpecs: Sendable, Equatable, Codable {
    package var specs: [JSONValue]

    /// - Parameter all: the specs of the stack's services.
    package init(_ all: [JSONValue]) {
        specs = all.filter { $0["Labels"][Labels.run] == .null }.sorted { $0.serviceName < $1.serviceName }
        for index in specs.indices { UpdateOverride.lift(&specs[index]) }
    }

    package subscript(name: String) -> JSONValue? { specs.first { $0.serviceName == name } }

    package var images: [String] { Set(specs.compactMap { $0.container["Image"].text }).sorted() }

    package var secrets: [String] { names(of: "Secrets", key: "SecretName") }
    package var configs: [String] { names(of: "Configs", key: "ConfigName") }
    package var networks: [String] {
        specs.flatMap { $0["TaskTemplate"]["Networks"].items.compactMap { $0["Target"].text } }.unique
    }

    /// The volumes of Trivet's driver that the services mount, apart from those that each task has for itself.
    package var volumes: [String] {
        let mounts: [JSONValue] = specs.flatMap { $0.container["Mounts"].items }
        let own = mounts.filter { $0["VolumeOptions"]["DriverConfig"]["Name"].text == StackConversion.driver }
        return own.compactMap { $0["Source"].text }.filter { !ImageVolume.isPerTask($0) }.unique
    }

    /// The revision of each mounted directory that has been edited, by volume.
    var revisions: [String: String] {
        var revisions: [String: String] = [:]
        for spec in specs { revisions.merge(Stack.revisions(inLabel: spec["Labels"][Labels.mountedFiles].text)) { $1 } }
        return revisions
    }

    /// The specs as typed services, which have no state.
    package func services() throws -> [Docker.Service] {
        let all: [JSONValue] = specs.map { ["ID": $0["Name"], "Spec": $0] }
        return try JSONDecoder().decode([Docker.Service].self, from: JSONEncoder().encode(all))
    }

    /// Keeps the database servers that run well on another image, because an older one may not read their files.
    ///
    /// - Parameter serving: the full names of the services whose tasks run.
    /// - Returns: a sentence for each.
    package mutating func keepDatabases(of current: ReleaseSpecs, serving: [String]) -> [String] {
        specs.indices.compactMap { (index: Int) -> String? in
            guard let now = current[specs[index].serviceName], serving.contains(now.serviceName) else { return nil }
            let (old, new) = (ImageReference.origin(of: specs[index].image), ImageReference.origin(of: now.image))
            let engine = DumpEngine(image: new)
            guard old != new, engine != .off, engine == DumpEngine(image: old) else { return nil }
            specs[index] = now
            return "\(now.serviceName) keeps \(ImageReference.short(new)), which may have upgraded the database's files"
        }
    }

    /// Describes what changes if these services take the place of others.
    package func changes(from current: [Docker.Service], in stack: String) throws -> [String] {
        let wanted = ServiceVersion.all(of: try services())
        return ServiceVersion.changes(from: ServiceVersion.all(of: current), to: wanted, in: stack)
    }

    /// Returns the revisions to which the mounted directories return with these services.
    ///
    /// - Parameters:
    ///   - edited: further volumes that may have been edited since.
    ///   - others: the services of all other stacks. A volume stays as it is if one of them runs on other files.
    package func revisions(over current: ReleaseSpecs, edited: [String], others: [Docker.Service]) -> [String: String] {
        let own: [String: String] = revisions
        var wanted: [String: String] = [:]
        for volume in Set(own.keys).union(current.revisions.keys).union(edited).intersection(volumes) {
            let users = others.filter { !$0.isJob && $0.trivetVolumes.contains(volume) }
            let agree = users.allSatisfy {
                Stack.revisions(inLabel: $0.spec.labels?[Labels.mountedFiles])[volume] == own[volume]
            }
            if agree { wanted[volume] = own[volume] ?? "" }
        }
        return wanted
    }

    private func names(of list: String, key: String) -> [String] {
        specs.flatMap { $0.container[list].items.compactMap { $0[key].text } }.unique
    }
}

extension JSONValue {
    /// The name in a service's spec.
    package var serviceName: String { self["Name"].text ?? "" }

    var image: String { container["Image"].text ?? "" }

    fileprivate var container: JSONValue { self["TaskTemplate"]["ContainerSpec"] }
}
