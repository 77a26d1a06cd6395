import Estate
import Planning
import Systems
import Workspace

/// Deploys one stack, and leaves the rest of the estate unchanged.
package struct Deployment: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// - Parameter rebuilds: whether to build the stack's images first, even if their files are unchanged.
    package func deploy(_ stack: String, timeout: Int = 300, allowsRemovals: Bool = false, rebuilds: Bool = false)
        async throws
    {
        let intent = try await design(of: stack)
        if rebuilds { try await StackBuilder(context: context, design: intent).rebuildAll() }
        try await connections.withAll(intent.estate.hosts) { sessions in
            try await ApplyRun(
                context: context,
                intent: intent,
                sessions: sessions,
                timeout: timeout,
                needsOnlyOneHost: true,
                allowsRemovals: allowsRemovals,
                review: { if $0.isEmpty { explainKeptImages(in: intent) } }
            )
            .perform(what: "trivet deploy \(stack)")
        }
        workspace.report(intent.ingressWarnings)
        try await warnAboutClosedPorts(of: intent.stacks[0], intent)
    }

    /// Returns the desired state, with this stack as the only one.
    func design(of stack: String) async throws -> Design {
        var intent = try await workspace.intent(Selection(stack: stack))
        guard let chosen = intent.stacks.first(where: { $0.name == stack }) else {
            throw Failure.unknown("the estate has no stack", [stack], among: intent.stacks.map(\.name))
        }
        intent.otherStacks = intent.stacks.filter { $0.name != stack }
        intent.stacks = [chosen]
        return intent
    }

    /// Names the command for new third-party images, which an operator who deploys an unchanged stack may be after.
    private func explainKeptImages(in intent: Design) {
        let stack = intent.stacks[0]
        let isKept = stack.services.contains { (service: Stack.Service) -> Bool in
            let isFollowed = service.pullsAlways == true || intent.estate.owns(image: service.image)
            return !isFollowed && ImageReference(service.image).digest == nil
        }
        if isKept { say("note: third-party images keep their digests until `trivet update apply \(stack.name)`") }
    }

    /// Warns if the stack's ports in `network.open` may still be closed, because a deployment does not change the
    /// firewall.
    private func warnAboutClosedPorts(
        of stack: Stack,
        _ intent: Design
    ) async throws {
        let ports = intent.estate.network.open.filter { open in
            stack.services.contains { $0.fixedPorts.contains(where: open.overlaps) }
        }
        guard !ports.isEmpty else { return }
        var intent = intent
        intent.selection = Selection(only: [FirewallSystem.name])
        let firewall = intent
        let plan = try await connections.withAll(intent.estate.hosts) { sessions in
            try await Survey.make(firewall, hosts: sessions).plan
        }
        guard !plan.steps.isEmpty else { return }
        let list = ports.map { "\($0)" }.joined(separator: ", ")
        say("note: the hosts' firewall does not match \(workspace.file): run `trivet apply` to open port \(list)")
    }
}
