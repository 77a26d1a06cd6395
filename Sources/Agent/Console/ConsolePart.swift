import AgentAPI
import Estate
import FoundationEssentials
import HTTPTypes
import Hosts
import Hummingbird
import NIOCore
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Handles logins, permissions and reports for the web console on this host.
struct ConsolePart: AgentPart, StatusContributor {
    let system = ConsoleSystem.name
    let peerPostPaths: Set<String> = [ConsoleAPI.sharePeople.path, ConsoleAPI.runCommand.path]
    private let sessions: LoginSessions?
    private let commandRunner: ConsoleCommandRunner
    private let context: AgentContext
    private let receiverCache = FileCache<Bool?>()

    init(_ context: AgentContext) {
        self.context = context
        let settings = context.settings
        commandRunner = ConsoleCommandRunner(settings: settings, peers: context.peers, table: context.table)
        let name = settings.wayIn?.consoleName
        guard name != nil || settings.wayIn?.isPublic == true, let key = HostFile.text(context.paths.consoleKey) else {
            sessions = nil
            return
        }
        let people = SharedState<ConsoleUsers>(
            path: context.paths.people,
            route: ConsoleAPI.sharePeople,
            peers: context.peers,
            seal: TokenSigner(key: Secret(key))
        ) { people in
            let now = TaskClock.unixTime
            people.answered = people.answered.filter { $0.value > now }
        }
        sessions = LoginSessions(name: name ?? "", seal: TokenSigner(key: Secret(key)), people: people)
    }

    /// The sessions for passkey logins, or nil if the estate has no console. Such an estate still has the signing key,
    /// because the links to unpublished stacks need it.
    private var consoleSessions: LoginSessions? { context.settings.wayIn?.consoleName == nil ? nil : sessions }

    var gate: ConsoleGate { ConsoleGate(sessions: consoleSessions) }

    var services: [any Service] { consoleSessions.map { [$0.people] } ?? [] }

    func contribute(to status: inout HostStatus) {
        let path = MonitoringSystem.alertmanagerSettings
        let hasReceiver: Bool? = receiverCache.value(of: path) {
            HostFile.text(path).map { MonitoringSystem.hasReceiver(in: $0) }
        }
        status.safeguards = Safeguards(
            hasBackups: FileStamp(BackupsSystem.settings) != nil,
            hasMonitoring: context.settings.alertmanagers != nil,
            hasReceiver: hasReceiver
        )
        status.safeguards?.waivesBackups = FileStamp(BackupsSystem.waiver) != nil
        status.safeguards?.waivesAlerts = FileStamp(MonitoringSystem.waiver) != nil
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        ConsoleDetailsReader(context: context).addRoute(to: router)
        if let seal = sessions?.seal { addPassRoutes(to: router, seal) }
        guard let sessions = consoleSessions else { return }
        router.serve(ConsoleAPI.people) { _ in await sessions.people.content }
        router.accept(ConsoleAPI.sharePeople) { call in
            await sessions.people.hear(Array(try await call.body().utf8))
        }
        addInvitationRoutes(to: router, sessions)
        router.accept(ConsoleAPI.removePerson) { call in
            let name = try call.parameter("name")
            await sessions.people.change { $0.remove(name) }
        }
        addCommandRoute(to: router, sessions)
    }

    private func addInvitationRoutes(to router: Router<BasicRequestContext>, _ sessions: LoginSessions) {
        router.serve(ConsoleAPI.invite) { call -> String in
            let invitation = try await call.body()
            try await Self.checkInvitation(of: invitation.person, withLimit: false, sessions)
            let token: String = await sessions.link(for: invitation.person, invitation.role)
            return "https://\(sessions.name)/join#\(token)"
        }
        router.serve(ConsoleAPI.inviteLimited) { call -> String in
            let invitation = try await call.body()
            try await Self.checkInvitation(of: invitation.person, withLimit: true, sessions)
            let token: String = await sessions.link(for: invitation.person, limitedTo: invitation.limit)
            return "https://\(sessions.name)/join#\(token)"
        }
    }

    private static func checkInvitation(of person: String, withLimit: Bool, _ sessions: LoginSessions) async throws {
        guard ConsoleUsers.isName(person) else {
            throw AgentResponses.Refusal(.badRequest, "an invitation needs a name of letters, digits, - and _")
        }
        guard let obstacle = await sessions.people.content.obstacle(toInviting: person, withLimit: withLimit) else {
            return
        }
        throw AgentResponses.Refusal(.conflict, obstacle)
    }

    private func addPassRoutes(to router: Router<BasicRequestContext>, _ seal: TokenSigner) {
        router.serve(ConsoleAPI.probePass) { call in
            let name = try await call.body()
            return ProbePass(name: name, seal: seal).cookie(at: TaskClock.unixTime)
        }
        router.serve(ConsoleAPI.operatorLinks) { _ in
            await context.table.current().map(OperatorAccess(seal: seal, now: TaskClock.unixTime).links) ?? []
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) {
        guard let sessions else { return }
        let table = context.table
        let routeLogin = RouteLogin(sessions: sessions) {
            if let published = table.board.current { return published.rules }
            return await table.current()?.rules ?? EdgeRules()
        } stacks: {
            (table.board.current?.routes ?? []).reduce(into: [:]) { $0[$1.host] = $1.stack }
        }
        let handlers = LoginHandlers(routeLogin: routeLogin, peers: context.peers)
        guard consoleSessions != nil else { return handlers.addGateRoutes(to: router) }
        handlers.addRoutes(to: router)
        ConsoleDetailsReader(context: context).addRoute(to: router)
        limitedHandlers(sessions).addRoutes(to: router)
        addCommandRoute(to: router, sessions)
    }

    private func limitedHandlers(_ sessions: LoginSessions) -> LimitedHandlers {
        let table = context.table
        // This client has its own connections, so that followed logs cannot starve the agent's other requests.
        return LimitedHandlers(sessions: sessions, agent: AgentClient(socket: context.paths.socket)) {
            await table.cachedServicesIfIdle()
        }
    }

    /// Adds the route that runs console commands. The agent that runs a forwarded command checks the session again.
    private func addCommandRoute(to router: Router<BasicRequestContext>, _ sessions: LoginSessions) {
        let limited: LimitedHandlers = limitedHandlers(sessions)
        router.serve(ConsoleAPI.runCommand) { call -> ConsoleOutcome in
            guard let request = try? await call.body(), request.isAllowed,
                let visitor = await sessions.holder(ofSession: request.session),
                visitor.role == .operate || visitor.limit != nil
            else {
                throw AgentResponses.Refusal(
                    .forbidden,
                    "this session is not allowed to run this command",
                    isPlainText: true
                )
            }
            var scope: StackScope?
            if visitor.limit != nil { scope = try await limited.authorize(request) }
            // The other commands record their own events.
            if request.words.first == "jobs", !request.isPassedOn {
                await context.journal.note(who: visitor.person, what: "trivet jobs --run", subject: request.words[3])
            }
            var outcome: ConsoleOutcome = try await commandRunner.perform(request, as: visitor.person)
            if let scope { outcome.lines = outcome.lines.map { scope.screened($0) } }
            return outcome
        }
    }
}
