import ArgumentParser
import Planning
import Platform

/// `--only`, `--skip` and `--host`.
struct SelectionOptions: ParsableArguments {
    private static let names = AllSystems.names.map(\.rawValue).joined(separator: ", ")

    @Option(
        help: ArgumentHelp("Only these systems, separated by commas: \(names).", valueName: "systems"),
        completion: .list(AllSystems.names.map(\.rawValue))
    )
    var only: [String] = []
    @Option(
        help: ArgumentHelp("All but these of them.", valueName: "systems"),
        completion: .list(AllSystems.names.map(\.rawValue))
    )
    var skip: [String] = []
    @Option(
        name: .customLong("host"),
        help: ArgumentHelp("Only this host; may be given more than once.", valueName: "name"),
        completion: .estate(.hosts)
    )
    var hosts: [String] = []
    @Flag(help: "Accept new hosts that have less memory than Trivet asks for.") var allowLowMemory = false

    func selection() throws -> Selection {
        var selection = Selection(only: try systems(only), skip: try systems(skip), hosts: Set(hosts))
        selection.allowsLowMemory = allowLowMemory
        guard AllSystems.names.contains(where: selection.has) else {
            throw Failure(.invalid, "no system is left to look at", next: "leave out --skip, or name others in it")
        }
        return selection
    }

    private func systems(_ words: [String]) throws -> Set<SystemName> {
        let names = words.flatMap { $0.split(separator: ",") }.map { SystemName(String($0)) }
        let strange = names.filter { !AllSystems.names.contains($0) }.map(\.rawValue)
        guard strange.isEmpty else {
            throw Failure.unknown("there is no system", strange, among: AllSystems.names.map(\.rawValue))
        }
        return Set(names)
    }
}
