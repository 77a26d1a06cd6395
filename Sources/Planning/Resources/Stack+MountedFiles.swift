import Escaping
package import Estate

/// Restarts a service after an edit in a directory that it mounts. Its containers have a label with the revision of each
/// such volume, so a new revision makes Swarm replace them.
extension Stack.Service {
    /// Returns the value for ``Labels/mountedFiles``. A volume whose revision is unknown keeps the deployed one.
    package func mountedFilesLabel(over deployed: Stack.Observed.Service?) -> String? {
        let all: [String: String] = (deployed?.revisions ?? [:]).merging(revisions ?? [:]) { _, wanted in wanted }
        let pairs: [String] = all.map { "\($0.key)=\($0.value)" }
        return pairs.isEmpty ? nil : pairs.sorted().joined(separator: " ")
    }

    /// Returns the plan's line if the service has not been started since the last edit.
    func editLines(over deployed: Stack.Observed.Service) -> [String] {
        let known = deployed.revisions
        let edited: [String] = (revisions ?? [:]).filter { known[$0.key] != $0.value }.keys.sorted()
        let verb: String = isJob || deployed.isPaused ? "gets" : "restarts to read"
        return edited.isEmpty ? [] : ["\(name): \(verb) the edited files in \(edited.joined(separator: ", "))"]
    }
}

extension Stack {
    /// Reads the value of ``Labels/mountedFiles`` into the revision of each volume.
    package static func revisions(inLabel label: String?) -> [String: String] {
        var revisions: [String: String] = [:]
        for pair in (label ?? "").splitBytes(at: " ") { revisions[pair.bytes(before: "=")] = pair.bytes(after: "=") }
        return revisions
    }
}

extension Stack.Observed.Service {
    fileprivate var revisions: [String: String] { Stack.revisions(inLabel: mountedFiles) }
}
