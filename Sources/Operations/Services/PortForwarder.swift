import Estate
import Hosts
import Planning
import Synchronization
import Systems
import Workspace

/// Forwards a port on the operator's loopback interface to a container, with one SSH login for each connection.
package final class PortForwarder: Workflow {
    /// The pause between two connections. An SSH server drops logins if more than ten are in progress.
    private static let pause = Duration.milliseconds(100)

    package let context: OperationContext
    private let name: String
    private let port: ForwardedPort
    private let announcement: String?
    /// The command that relays one connection to the current container.
    private let relay = Mutex<Command?>(nil)

    /// - Parameter announcement: the text that says that connections are accepted, in place of the usual one.
    package init(_ context: OperationContext, to name: String, port: ForwardedPort, announcement: String? = nil) {
        self.announcement = announcement
        self.context = context
        self.name = name
        self.port = port
    }

    /// Forwards connections until the operator presses Ctrl-C.
    package func run() async throws {
        let listener = try listen()
        defer { listener.close() }
        let interrupts = dialogue.catchInterrupts(isWatching: true)
        try await findContainer()
        await withDiscardingTaskGroup { group in
            while !interrupts.stopping, (try? await self.time.sleep(Self.pause)) != nil {
                guard let command = self.relay.withLock({ $0 }), let socket = listener.nextConnection() else {
                    continue
                }
                group.addTask { await self.serve(socket, with: command, interrupts) }
            }
            group.cancelAll()
        }
    }

    private func serve(_ socket: Int32, with command: Command, _ interrupts: any Interruption) async {
        do {
            let status = try await Shell.attach(command, toSocket: socket)
            // The container may have been replaced, perhaps on another host.
            if status != 0, !interrupts.stopping { try await findContainer() }
        } catch {
            if !interrupts.stopping { say(Failure.of(error, while: "forwarding a connection").description) }
        }
    }

    private func listen() throws -> LoopbackListener {
        do {
            return try LoopbackListener(port: port.local)
        } catch {
            var failure = Failure.of(error)
            let other = port.local < 50000 ? port.local + 10000 : port.local - 1
            let example: String =
                announcement == nil ? "`trivet forward \(name) \(other):\(port.remote)`" : "`--port \(other)`"
            failure.next = "choose another local port, as in \(example)"
            throw failure
        }
    }

    /// Chooses the container for new connections, after checking that it listens on the port.
    private func findContainer() async throws {
        let container = try await agents.ask { [name] found, _ in try found.container(toRunIn: name) }
        let host = try workspace.draft().chosen(container.host)
        let connector = workspace.connector
        let probe = connector.command(for: host, script: port.script(for: container.id, isProbe: true))
        let result = try await programs.run(probe)
        let target = "port \(port.remote) of \(container.shortName)"
        guard result.succeeded else {
            throw Failure(
                .failed,
                "\(target) cannot be reached",
                host: host.name,
                words: Failure.tail(result.errors),
                next: "check the port number and `trivet logs \(name)`"
            )
        }
        let command = connector.command(for: host, script: port.script(for: container.id))
        relay.withLock { $0 = command }
        say(announcement ?? "forwarding 127.0.0.1:\(port.local) to \(target) on \(host.name); press Ctrl-C to stop")
    }
}
