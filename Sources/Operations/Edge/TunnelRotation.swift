import Estate
import Planning
import Systems
import Trust
import Workspace

/// Gives the tunnel a new secret. If the operator declines the plan, the old secret stays.
package struct TunnelRotation: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run() async throws {
        guard try workspace.estate().edge.cloudflare != nil else {
            throw Failure(
                .invalid,
                "the estate has no tunnel",
                next: "see docs/guides/cloudflare-tunnel.md to set one up"
            )
        }
        try await Authority.rotateTunnel(workspace.store, by: 1)
        do {
            try await apply(Selection(only: [TunnelSystem.name]), for: "trivet edge rotate")
        } catch let failure as Failure where failure.kind == .declined {
            try await Authority.rotateTunnel(workspace.store, by: -1)
            throw failure
        }
        say("Keep secrets.yaml.age in your version control.")
    }
}
