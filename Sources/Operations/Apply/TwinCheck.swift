import Estate
import Planning
import Systems

/// Refuses the new stacks that ``TwinStacks`` finds, unless their twins are not deployed either.
enum TwinCheck {
    static func refusals(ofNew new: Set<String>, in design: Design, _ hosts: any HostAccess) async -> [Failure] {
        let suspected: [Failure] = TwinStacks.refusals(ofNew: new, in: design)
        let question = Command("docker", ["stack", "ls", "--format", "{{.Name}}"], timeout: 20)
        guard !suspected.isEmpty, !design.otherStacks.isEmpty,
            let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)),
            let answer = try? await hosts.run(question, on: manager), answer.succeeded
        else { return suspected }
        var design = design
        design.otherStacks.removeAll { !answer.lines.contains($0.name) }
        return TwinStacks.refusals(ofNew: new, in: design)
    }
}
