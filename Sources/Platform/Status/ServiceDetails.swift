package import EngineTypes
import Escaping
import Estate

/// The parts of a service's configuration that the console shows. It never holds the value of a secret.
package struct ServiceDetails: Sendable, Equatable, Codable {
    package struct Variable: Sendable, Equatable, Codable {
        package var name: String
        /// The value, or nil if it is hidden.
        package var value: String?
    }

    package struct Mount: Sendable, Equatable, Codable {
        /// The volume's name, the path on the host, or the kind of a mount that has neither.
        package var source: String
        package var target: String
        package var isReadOnly: Bool
    }

    package var variables: [Variable] = []
    package var mounts: [Mount] = []
    /// Whether the deployment recorded which variables are plain. All values are hidden otherwise.
    package var isClassified: Bool

    package init(environment: [String], label: String?) {
        isClassified = label != nil
        let plain = PlainVariables(label: label)
        for entry in environment.sorted() where entry.containsBytes("=") {
            let value: String? = plain.contains(entry) ? entry.bytes(after: "=") : nil
            variables.append(Variable(name: entry.bytes(before: "="), value: value))
        }
    }

    package init(_ service: Docker.Service) {
        let environment = service.spec.taskTemplate?.containerSpec?.environment ?? []
        self.init(environment: environment, label: service.spec.labels?[Labels.plainVariables])
        for mount in service.mounts {
            let source: String = mount.source ?? mount.kind ?? ""
            mounts.append(Mount(source: source, target: mount.target ?? "", isReadOnly: mount.isReadOnly == true))
        }
    }
}
