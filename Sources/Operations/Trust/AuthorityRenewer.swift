import Estate
import Planning
import Systems
import Trust
import Workspace

/// Replaces the certificate authority and all certificates, in three steps that each have their own plan.
package struct AuthorityRenewer: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run() async throws {
        // What was changed beside the estate is on all hosts before the next step changes more.
        try await applyStep("first, the hosts are brought to what the estate says now")
        var step: AuthorityRenewal.Step
        repeat {
            let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
            step = authority.renewal.step
            let name = try workspace.estate().name
            try await authority.perform(step, estate: name, directory: workspace.directory, store: workspace.store)
            if let title = Self.title(step) { try await applyStep(title) }
        } while step != .finish
        say("The authority is replaced. Keep authority.pem and secrets.yaml.age in your version control.")
    }

    private static func title(_ step: AuthorityRenewal.Step) -> String? {
        switch step {
        case .trustNext: "1 of 3: hosts trust the next authority too"
        case .signByNext: "2 of 3: services get certificates of the next authority"
        case .distrustOld: "3 of 3: hosts trust the old authority no more"
        case .finish: nil
        }
    }

    /// Leaves out the stacks and the tunnel, which have no certificates of the authority.
    private func applyStep(_ title: String) async throws {
        say(title)
        try await apply(Selection(skip: [StacksSystem.name, TunnelSystem.name]), for: "trivet authority renew")
    }
}
