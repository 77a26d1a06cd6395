import Escaping
import Estate
import Hosts
import Planning
import Trust

/// An addition in the paths of the estate's directory, checked together with the estate and ready to be written.
struct AddedStack {
    struct Grant: Encodable {
        var service: String
        var privilege: Privilege
    }

    /// The privileges of its services, which the operator must agree to.
    private(set) var grants: [Grant] = []
    private(set) var spec: StackSpec
    private(set) var layout: StackLayout
    private(set) var secrets: [String: Secret]
    private var estateText = ""
    private let workspace: Workspace

    /// - Throws: all faults; nothing is written yet.
    init(_ addition: StackAddition, from source: AddSource, into workspace: Workspace, secrets known: [String: Secret])
        throws
    {
        (spec, self.workspace) = (addition.spec, workspace)
        if source.server != nil, let path = source.asked.filter(AddSource.isOutside).min() {
            throw Failure(
                .invalid,
                "the downloaded file wants \(path) from this machine",
                next: "read it; if that is meant, add a copy of it"
            )
        }
        guard addition.faults.isEmpty else {
            throw InvalidEstate(faults: addition.faults.map { Self.named($0, at: source) })
        }
        // A secret of an earlier try may be in the application's data already.
        secrets = addition.secrets.filter { known[$0.key] == nil }
        layout = try StackLayout(addition, from: source, into: workspace)
        spec.compose = layout.placed(spec.compose)
        spec.overrides = spec.overrides?.map(layout.placed)
        spec.reads = layout.reads
        guard let text = EstateText.adding(spec, to: try workspace.text()) else {
            throw Failure(
                .invalid,
                "\(workspace.file) has no place for another stack",
                next: "write `stacks:` on a line of its own there"
            )
        }
        estateText = text
        let result = try check(known.merging(secrets) { old, _ in old }, source)
        grants = grants(in: result)
    }

    private static func named(_ fault: Fault, at source: AddSource) -> Fault {
        var fault = fault
        if fault.file != "trivet.yaml" { fault.file = "\(source.server ?? "")/\(fault.file)" }
        fault.problem = fault.problem.replacingBytes(
            "there is no file `",
            with: "there is no file `\(source.server ?? "")/"
        )
        return fault
    }

    private func check(_ secrets: [String: Secret], _ source: AddSource) throws -> CheckResult {
        for (path, content) in layout.files.sorted(by: { $0.key < $1.key })
        where try workspace.files.read(path) ?? content != content {
            throw Failure(
                .invalid,
                "\(path) is there already, with other contents",
                next: "move it away, or choose another `--name`"
            )
        }
        let before = try workspace.check(secrets: secrets).faults.map { [$0.file, $0.path, $0.problem] }
        let result = EstateCheck.check(
            estateText: estateText,
            file: workspace.file,
            files: layout.preview(with: source),
            secretNames: Set(secrets.keys),
            values: secrets
        )
        let faults = result.faults.filter { !before.contains([$0.file, $0.path, $0.problem]) }
        guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
        return result
    }

    private func grants(in result: CheckResult) -> [Grant] {
        let services = result.stacks.first { $0.name == spec.name }?.services ?? []
        let own = result.secretUses.filter { $0.path.hasPrefix("stacks.\(spec.name).") }
        let others = Set(result.secretUses.filter { !own.contains($0) }.map(\.name))
        let shared = own.map(\.name).filter(others.contains).map { Privilege(.estateSecret, $0) }
        return services.flatMap { service in
            (service.privileges + shared).map { Grant(service: service.name, privilege: $0) }
        }
    }

    /// The estate file comes last: until then the same command can be run again.
    func write() async throws {
        try await layout.write()
        if !secrets.isEmpty { try await workspace.store.update { $0.merge(secrets) { old, _ in old } } }
        try workspace.write(estateText)
    }
}
