import DataStores
import Estate
import Planning
import Platform
import Workspace

/// One part of a ``SwapPlan``. A step does its work and reports what it did to the data. It never locks the estate, and
/// never stops or starts a service, because ``SwapMachine`` decides that.
protocol SwapStep: Sendable {
    /// Whether ``prepare(via:)`` needs the estate's lock. It then runs after the checks of all steps.
    var preparesUnderLock: Bool { get }
    /// The services that ``check(via:)`` has found to use the data. It counts only if the plan has no hold of its own.
    var hold: ServiceHold? { get }

    /// Returns the step's lines of the plan that the operator confirms. It changes nothing.
    func describe(via access: SwapAccess) async throws -> [String]
    /// Builds the new data beside the current data, while the services run. It must not change the current data.
    mutating func prepare(via access: SwapAccess) async throws
    /// Throws if the exchange would fail, or would differ from its description. It runs under the estate's lock, before
    /// any service stops, and must not change the current data.
    mutating func check(via access: SwapAccess) async throws
    /// Puts the new data into place, while the held services are stopped. A thrown error counts as an unknown result.
    mutating func exchange(via access: SwapAccess) async throws -> SwapResult
    /// Undoes the preparation of a step that has not completed its exchange. It also follows an unknown result, so it
    /// must not remove anything that may be the only copy of some data.
    mutating func discard(via access: SwapAccess) async
    /// Tidies up after the whole plan has succeeded, and its services have been started.
    mutating func finish(via access: SwapAccess) async
}

extension SwapStep {
    var preparesUnderLock: Bool { false }
    var hold: ServiceHold? { nil }

    func describe(via access: SwapAccess) async throws -> [String] { [] }
    mutating func prepare(via access: SwapAccess) async throws {}
    mutating func check(via access: SwapAccess) async throws {}
    mutating func discard(via access: SwapAccess) async {}
    mutating func finish(via access: SwapAccess) async {}
}

/// What an action has done to the data that the services use.
enum SwapResult: Sendable {
    /// The action is complete. The text tells the operator the result, unless the plan has an outcome of its own.
    case changed(String?)
    /// The data is known to be as it was. Without an error, the action has succeeded and the plan goes on.
    case unchanged(after: (any Error)?)
    /// The action has failed, and may have changed all, some or none of its data.
    case unknown(after: any Error)

    var error: (any Error)? {
        switch self {
        case .changed: return nil
        case .unchanged(let error): return error
        case .unknown(let error): return error
        }
    }
}

/// The connections that a step works with. They are opened anew for the lock, so a step must not keep those of a
/// preparation that runs without it.
struct SwapAccess: Workflow {
    let context: OperationContext
    /// The open connections, which hold the estate's lock once it is taken.
    let sessions: any OpenHosts
    let store: StoreAccess

    /// The same hosts, with connections that reopen when they are lost.
    var hosts: any HostAccess { store.hosts }
    /// Whether the operator has pressed Ctrl-C. A step that takes long watches this, and fails as interrupted.
    var isStopping: Bool { store.isStopping() }
}

extension Workflow {
    func storeAccess(through hosts: any HostAccess, stopping: @escaping @Sendable () -> Bool = { false }) throws
        -> StoreAccess
    {
        StoreAccess(
            estate: try workspace.estate(),
            hosts: hosts,
            operatorName: dialogue.operatorName,
            time: time,
            status: { try await agents.certainStatus(only: $0) },
            services: { try await ServiceChanger.find(among: hosts, time: time) { say($0) }.services() },
            isStopping: stopping,
            say: { say($0) }
        )
    }

    /// Connects to the hosts, so that a plan can be made from what they have now.
    func withStoreAccess<Value: Sendable>(_ body: @Sendable (StoreAccess) async throws -> Value) async throws -> Value {
        try await connections.withAll(workspace.estate().hosts) { hosts in
            try await body(storeAccess(through: hosts.reconnecting))
        }
    }
}
