package import EngineTypes
import Escaping
import Estate
package import Planning

/// Decides which files a restore point covers.
extension RestorePoint {
    /// Returns the Trivet volumes that services write to.
    ///
    /// - Parameter known: the existing volumes on Ceph, or else the volumes of the Compose files.
    package static func volumes(writtenBy services: [Docker.Service], among known: [String]) -> [String] {
        var volumes = Set(known).intersection(services.flatMap(\.written).compactMap(\.source))
        for service in services where !service.isJob {
            for source in service.writtenImageVolumes {
                volumes.formUnion(ImageVolume.names(for: source, replicas: service.usualReplicas ?? 1))
                guard service.usualReplicas == nil else { continue }
                let prefix: String = source.bytes(before: "{{")
                volumes.formUnion(known.filter { $0.hasBytePrefix(prefix) && ImageVolume.owner(of: $0) != nil })
            }
        }
        return volumes.sorted()
    }

    /// Records the data that is on several hosts or outside Trivet's volumes. Only a restore of the stack brings it back.
    package mutating func noteOmissions(of services: [Docker.Service]) {
        var places = Set(services.flatMap(\.hostPlaces))
        for service in services where !hasSnapshots && !service.isJob && service.usualReplicas == nil {
            places.formUnion(service.imageVolumes.map(\.name))
        }
        omitted = places.isEmpty ? nil : places.sorted()
    }

    /// Returns the refusal of a rollback that would bring back only a part of the data.
    ///
    /// - Parameter command: the command that rolls back without the data.
    package func refusalOfRollback(of subject: String, in stack: String, by command: String) -> Failure? {
        guard let omitted else { return nil }
        return Failure(
            .refused,
            "\(subject) cannot be rolled back with its data, because its restore point lacks "
                + omitted.joined(separator: ", ").visible,
            next: "run `\(command)`, then `trivet restore stack/\(stack) --replace --at TIME` "
                + "with a time before the release from `trivet backup list`"
        )
    }
}

extension Docker.Service {
    /// The sources of the image volumes that the service writes to. They may be templates.
    fileprivate var writtenImageVolumes: [String] {
        written.compactMap(\.source).filter { ImageVolume.owner(of: $0) == spec.name }
    }
}
