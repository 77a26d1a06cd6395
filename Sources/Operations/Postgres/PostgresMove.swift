import DataStores
import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Moves a database between a stack's own server and the estate's, and deploys the stack's files that go with that.
package struct PostgresMove: Workflow {
    let access: PostgresAccess
    let request: PostgresMoveRequest
    let database: String
    private let swap: PendingSwap
    let design: Design
    /// The other stacks that write to the estate's database.
    private let strangers: [String]
    let timeout: Int

    package var context: OperationContext { access.context }

    package init(_ request: PostgresMoveRequest, in context: OperationContext, timeout: Int) async throws {
        access = try PostgresAccess(context)
        var design = try await Deployment(context).design(of: request.stack)
        database = try request.database(of: design.stacks[0], in: design.estate)
        swap = request.swap(of: database)
        design.ownSwap = swap
        let whole = try await context.workspace.intent(Selection())
        strangers = whole.stacks(writingTo: [BackupItem(.postgres, database)]).filter { $0 != request.stack }
        self.design = design
        self.request = request
        self.timeout = timeout
    }

    package func confirmAndRun(allowsRemovals: Bool) async throws {
        let plan: SwapPlan = try await withStoreAccess { store in
            let services = try await store.services()
            let progress = try await self.progress(among: services, on: store.hosts)
            return try self.plan(after: progress, among: services, allowsRemovals: allowsRemovals)
        }
        try await plan.run(in: context)
    }

    func plan(after progress: PostgresMoveRequest.Progress, among services: [Docker.Service], allowsRemovals: Bool)
        throws -> SwapPlan
    {
        let needsCopy = try request.needsCopy(of: database, after: progress)
        let hold = try ServiceHold(for: swap, among: services, timeout: .seconds(timeout)) {
            (all: [Docker.Service]) -> [String] in
            let members = all.filter { $0.spec.labels?[Labels.stack] == request.stack && !$0.isJob }
            let clients = try request.clients(among: members.map(ServiceChange.Service.init))
            // Without a copy, the labels must keep the direction of the earlier move, which tells where the data is.
            return needsCopy ? clients : []
        }
        var steps: [any SwapStep] = []
        if needsCopy { steps.append(DatabaseCopyStep(move: self, progress: progress)) }
        if needsCopy, request.isBack { steps.append(RetirementStep(move: self)) }
        let volumes: [String] = services.filter { $0.spec.name == request.service }.flatMap(\.trivetVolumes)
        steps.append(DeploymentStep(move: self, progress: progress, volumes: volumes, allowsRemovals: allowsRemovals))
        let change = needsCopy ? "stop it while the data is copied" : "start it again; its data is in place"
        let files = request.isBack ? "new" : "previous"
        return SwapPlan(
            subject: request.service,
            command: "trivet db move",
            question: "Move it?",
            refusal: "nothing was moved",
            steps: steps,
            hold: hold,
            notes: ["  ~ \(request.stack): \(change)"],
            outcome: outcome,
            wayBack: "No data is lost. To give up, restore the stack's \(files) files and run \(wayBack)"
        )
    }

    func progress(among services: [Docker.Service], on hosts: any HostAccess) async throws
        -> PostgresMoveRequest.Progress
    {
        var pending: PendingSwap.MoveDirection?
        if case .move(let direction)? = PendingSwap.all(among: services).first(where: swap.finishes)?.operation {
            pending = direction
        }
        return PostgresMoveRequest.Progress(
            pending: pending,
            hasService: services.contains { $0.spec.name == request.service },
            estateHasData: try await hasOwnData(client(on: hosts))
        )
    }

    func client(on hosts: any HostAccess) async throws -> PostgresClient {
        PostgresClient(access.cluster, from: try await access.primary().name, of: hosts)
    }

    /// Returns whether the estate's database has data, and refuses one that may have another application's.
    private func hasOwnData(_ client: PostgresClient) async throws -> Bool {
        guard try await client.contents().database(named: database) != nil else {
            guard !request.isBack else { return false }
            throw Failure(.refused, "the database \(database) does not exist yet", next: "trivet apply --skip stacks")
        }
        guard try await !client.isEmpty(database) else { return false }
        guard let stranger = strangers.first else { return true }
        let next = "name another database, or remove this one's password from that stack"
        throw Failure(.refused, "the database \(database) has data, and the stack \(stranger) uses it too", next: next)
    }

    func deployment(on hosts: any OpenHosts, in context: OperationContext) -> ApplyRun {
        ApplyRun(
            context: context,
            intent: design,
            sessions: hosts,
            timeout: timeout,
            needsOnlyOneHost: true,
            allowsRemovals: true
        )
    }

    private var wayBack: String { "`\(request.reversed.command(for: database))`" }

    private var outcome: String {
        guard !request.isBack else {
            return "the data is back in \(request.service); remove \(database) from the estate file"
        }
        return "the data is now in \(database), and the volume of \(request.service) is kept. "
            + "To go back, restore the stack's files and run \(wayBack)"
    }
}
