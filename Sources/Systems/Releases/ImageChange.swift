package import EngineTypes
import Estate
import Planning

/// The change of an update or of a token's release: one image for some services of a stack.
package struct ImageChange: Sendable, Equatable, Codable {
    enum Step: Equatable {
        case write(service: String)
        case wait(String)
        case done
        case overtaken
    }

    /// The name of the update's unit.
    package var unit: String
    /// The services' full names, in the order in which they change.
    package var services: [String]
    /// The image that is replaced, and the new one. Either may be a copy in the estate's registry.
    package var from: String
    package var to: String
    package var addedVolumes: AddedVolumes?
    /// The value of ``Labels/run`` that tells a job's run in this change from its other runs.
    package var run: String
    /// Whether the change undoes an update. Jobs do not run then, because they could change data.
    package var isRollback = false

    /// Gives a service's spec the new image.
    ///
    /// - Parameter node: the node on which a job must run, because another service has its volume there.
    package func write(into spec: inout JSONValue, of service: Docker.Service, on node: String?) {
        addedVolumes?.write(into: &spec, of: service, isRollback: isRollback)
        spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string(to)
        if let retries = service.missingHealthRetries {
            spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"]["Retries"] = .integer(Int64(retries))
        }
        guard service.isJob else { return }
        spec["Labels"][Labels.run] = .string(run)
        spec["TaskTemplate"]["ContainerSpec"]["Labels"][Labels.run] = .string(run)
        guard let node else { return }
        let placement: JSONValue = spec["TaskTemplate"]["Placement"]
        spec["TaskTemplate"]["Placement"]["Constraints"] = JSONValue.constraints(onNode: node, replacing: placement)
    }

    /// Returns a service's spec as it was before this change, which may have been made already.
    package func undone(in spec: JSONValue, of service: Docker.Service) -> JSONValue {
        guard !isRollback, !service.isJob, services.contains(service.spec.name) else { return spec }
        guard [source, target].contains(service.origin) else { return spec }
        var spec = spec
        if service.origin == target { addedVolumes?.write(into: &spec, of: service, isRollback: true) }
        // The service's own reference may have left its registry.
        spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string(from)
        return spec
    }

    private var source: ImageReference { ImageReference(ImageReference.origin(of: from)) }
    private var target: ImageReference { ImageReference(ImageReference.origin(of: to)) }

    /// Whether the operator has deployed another image, or has removed a service.
    package func isOvertaken(among all: [Docker.Service]) -> Bool {
        let own: [Docker.Service] = all.filter { services.contains($0.spec.name) }
        let expected: [ImageReference] = [source, target]
        return own.count < services.count || !own.contains { !$0.isJob && expected.contains($0.origin) }
    }

    /// Returns the next step. The caller has found that no new task has failed.
    ///
    /// - Parameter tasks: the tasks that have been created since the change began.
    func next(services all: [Docker.Service], tasks: [Docker.Task], serving: [Docker.Task]) -> Step {
        let own: [Docker.Service] = services.compactMap { name in all.first { $0.spec.name == name } }
        guard !isOvertaken(among: all) else { return .overtaken }
        for service in own where !(isRollback && service.isJob) {
            let name = service.spec.name
            let new: [Docker.Task] = tasks.filter { $0.service == service.id && $0.image == to }
            let isUnstartedJob = service.isJob && new.isEmpty && service.spec.labels?[Labels.run] != run
            guard service.origin == target, !isUnstartedJob else {
                return new.isEmpty ? .write(service: name) : .overtaken
            }
            // A rollback changes all services without waiting in between.
            guard isRollback || service.runsItsImage(in: service.isJob ? new : new + serving) else {
                return .wait("\(name) is starting")
            }
        }
        return .done
    }
}

extension Docker.Service {
    /// Whether all of the service's tasks run its image, or have finished with it.
    func runsItsImage(in all: [Docker.Task]) -> Bool {
        let own: [Docker.Task] = all.filter { $0.service == id }
        let done = Set(
            own.filter { $0.image == image && (($0.isComplete && mayEnd) || ($0.isServing && !isJob)) }.map(\.id)
        )
        return done.count >= (tasks?.desired ?? 1) && !own.contains { $0.isServing && $0.image != image }
    }
}

extension JSONValue {
    /// Returns placement constraints for one node. A task that is pinned to its files waits if that node lacks them.
    package static func constraints(onNode node: String, replacing placement: JSONValue) -> JSONValue {
        let pins: [JSONValue] = placement["Constraints"].items.filter { FilesLabel.isConstraint($0.text ?? "") }
        return .array(pins + [.string("node.id==\(node)")])
    }
}
