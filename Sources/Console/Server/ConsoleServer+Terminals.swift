import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Planning

extension ConsoleServer {
    func addRoutes(of terminals: Terminals, to router: Router<ConsoleRequestContext>) {
        router.post("terminals") { request, _ in
            guard login.isSameOrigin(request), try await login.visitor(request) != nil else { return Self.refusal }
            let body = try await request.body.collect(upTo: 4096)
            return await open(
                in: terminals,
                try URLEncodedFormDecoder().decode(ActionForm.self, from: String(buffer: body)).on
            )
        }
        router.get("terminals/:id") { request, context in
            guard let screen = await terminals.screen(try context.parameters.require("id")) else {
                return try await show(TerminalsPage(), to: request)
            }
            return try await show(TerminalPage(screen: screen), to: request)
        }
        // A JSON body carries terminal input. An empty body comes from the Close button.
        router.post("terminals/:id") { request, context in
            guard login.isSameOrigin(request), try await login.visitor(request) != nil else { return Self.refusal }
            let id = try context.parameters.require("id")
            let body = try await request.body.collect(upTo: 1 << 20)
            guard body.readableBytes > 0 else {
                await terminals.close(id)
                await listTerminals()
                return Response(status: .seeOther, headers: [.location: TerminalsPage.path])
            }
            try await terminals.type(
                JSONDecoder().decode([Terminals.Piece].self, from: Data(body.readableBytesView)),
                into: id
            )
            return Response(status: .noContent)
        }
    }

    func listTerminals() async {
        guard let all = await terminals?.all() else { return }
        state.change { $0.terminals = all }
    }

    private func open(in terminals: Terminals, _ place: String) async -> Response {
        guard let snapshot = state.value.snapshot, let launch = TerminalsPage.words(place, snapshot),
            let command = source.command(launch.words)
        else { return Self.refusal }
        do {
            let id = try await terminals.open(launch.name, command)
            await listTerminals()
            return Response(status: .seeOther, headers: [.location: "\(TerminalsPage.path)/\(id)"])
        } catch {
            let text: HTML =
                "<p>\("\(error)")</p><p>The console needs tmux for terminals. Install it with <code>apt-get install tmux</code></p>"
            return Self.page(Frame.plain("Cannot open a terminal", text), status: .serviceUnavailable)
        }
    }
}
