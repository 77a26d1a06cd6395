import ArgumentParser
import Planning
import Platform

/// The options that limit a plan to some systems or hosts.
struct SelectionOptions: ParsableArguments {
    private static let names = AllSystems.names.map(\.rawValue).joined(separator: ", ")

    @Option(
        help: ArgumentHelp("Include only these systems, separated by commas: \(names).", valueName: "systems"),
        completion: .list(AllSystems.names.map(\.rawValue))
    )
    var only: [String] = []
    @Option(
        help: ArgumentHelp("Exclude these systems, separated by commas.", valueName: "systems"),
        completion: .list(AllSystems.names.map(\.rawValue))
    )
    var skip: [String] = []
    @Option(
        name: .customLong("host"),
        help: ArgumentHelp(
            "Include only this host, and leave out the Swarm and the stacks. Can be repeated.",
            valueName: "name"
        ),
        completion: .estate(.hosts)
    )
    var hosts: [String] = []
    @Flag(help: "Accept new hosts that have less than the required memory.") var allowLowMemory = false

    func selection() throws -> Selection {
        var selection = Selection(only: try systems(only), skip: try systems(skip), hosts: Set(hosts))
        selection.allowsLowMemory = allowLowMemory
        guard AllSystems.names.contains(where: selection.has) else {
            throw Failure(.invalid, "the options exclude every system", next: "remove --skip, or skip fewer systems")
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
