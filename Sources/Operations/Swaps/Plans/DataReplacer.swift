package import DataStores
import Estate
import FoundationEssentials
import Workspace

/// Replaces a volume or database with another. The old data is kept under a timestamped name.
package struct DataReplacer: Workflow {
    package let context: OperationContext
    private let store: any ReplaceableStore
    var replacement: Replacement

    package init(
        _ context: OperationContext,
        store: any ReplaceableStore,
        name: String,
        other: String,
        table: String? = nil,
        host: String? = nil
    ) throws {
        self.context = context
        self.store = store
        let aside = LocalTime.replaced(name, at: Date())
        replacement = Replacement(name: name, other: other, aside: aside, table: table, host: host)
        try store.check(replacement, in: context.workspace.estate())
    }

    package func confirmAndRun(timeout: Duration = .seconds(300)) async throws {
        try await plan(timeout: timeout).run(in: context)
    }

    /// - Parameter copy: the step that restores the replacement first, unless it exists already.
    func plan(after copy: CopyStep? = nil, timeout: Duration = .seconds(300)) -> SwapPlan {
        let losses: ReplacementStep.Losses = copy == nil ? .shownInPlan : .confirmedLater
        var plan = SwapPlan(
            subject: replacement.name,
            command: "trivet \(store.command) replace",
            question: copy == nil ? "Replace it?" : "Restore it?",
            refusal: "\(replacement.name) was not replaced",
            steps: [ReplacementStep(replacement, in: store, role: .alone(timeout: timeout), losses: losses)]
        )
        if let copy { plan.steps.insert(copy, at: 0) }
        return plan
    }
}
