import AgentAPI
import Escaping
import Estate
import Planning
package import Systems
import Workspace

/// Switches maintenance pages. It does not take the estate's lock, so that it works during an apply or a restore.
package struct MaintenanceClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func notices() async throws -> [MaintenanceNotice] {
        try await agents.get(MaintenanceAPI.notices)
    }

    /// Turns on the maintenance page of these routes with the given message. A nil message turns it off.
    package func set(_ message: String?, on names: [String]) async throws {
        let request = MaintenanceRequest(routes: names.map(Self.route), message: message, who: dialogue.operatorName)
        let count = try workspace.draft().hosts.count
        let outcome: MaintenanceOutcome = try await agents.withAny(fallback: true) { host in
            try await host.hosts.ask(MaintenanceAPI.change, request, of: [host.name], within: 20)
        }
        try Self.check(outcome, hostCount: count)
        for host in outcome.absent.sorted() { say("\(host) does not respond, and gets the change when it returns") }
        for route in request.routes {
            say(message == nil ? "\(route) is open to visitors" : "\(route) shows the maintenance page")
        }
        guard message != nil else { return }
        let hasAdmin = try !workspace.draft().network.adminRanges.isEmpty
        say(
            hasAdmin
                ? "addresses in `network.admin` still reach the application"
                : "to reach the application yourself meanwhile, add your address to `network.admin` and apply"
        )
    }

    /// Accepts absent hosts only if they are a minority. Otherwise the responding host may be the one that is cut off.
    static func check(_ outcome: MaintenanceOutcome, hostCount: Int) throws {
        if let refusal = outcome.refusal { throw refusal }
        var problems: [String] = outcome.unconfirmed.map { "\($0.key): \($0.value)" }
        if outcome.absent.count * 2 >= hostCount { problems += outcome.absent.map { "\($0): it does not respond" } }
        guard !problems.isEmpty else { return }
        throw Failure(
            .failed,
            "some hosts have not confirmed the change; it is in force on the others",
            words: problems.sorted().joined(separator: "\n"),
            next: "check `trivet status`, then run the same command again"
        )
    }

    /// Converts a route or URL to the form in which the hosts know it.
    static func route(_ text: String) -> String {
        RouteKey(parsing: text.bytes(after: "://") ?? text)?.description ?? text
    }
}
