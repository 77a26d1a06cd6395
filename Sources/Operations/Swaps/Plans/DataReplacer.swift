package import DataStores
import Estate
import FoundationEssentials
import Workspace

/// Replaces a volume or database while holding the estate's lock. The old data is kept under a timestamped name.
package struct DataReplacer: Workflow {
    package let context: OperationContext
    private let store: any ReplaceableStore
    private let replacement: Replacement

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
        replacement = Replacement(
            name: name,
            other: other,
            aside: LocalTime.replaced(name, at: Date()),
            table: table,
            host: host
        )
        try store.check(replacement, in: context.workspace.estate())
    }

    var plan: String { store.plan(of: replacement) }

    func losses() async throws -> String? {
        guard store.reportsLosses else { return nil }
        return try await connections.withAll(workspace.estate().hosts) { hosts in
            try await store.losses(of: replacement, via: storeAccess(through: hosts))
        }
    }

    package func confirmAndRun(timeout: Duration = .seconds(300)) async throws {
        say("  ~ \(plan)")
        if let losses = try await losses() { say("  - \(losses)") }
        try dialogue.agree("Replace it?", otherwise: "nothing was replaced")
        try await run(timeout: timeout)
    }

    func run(timeout: Duration = .seconds(300)) async throws {
        // Catch Ctrl-C if the replacement has to stop services, so that an interruption does not leave them stopped.
        let interrupts = store.exchangesAtomically ? nil : dialogue.catchInterrupts()
        try await change(replacement.name, by: "trivet \(store.command) replace") { hosts in
            let access = try storeAccess(through: hosts.reconnecting) { interrupts?.stopping ?? false }
            return try await DataSwap(store: store, replacement: replacement, access: access, timeout: timeout).run()
        }
    }
}
