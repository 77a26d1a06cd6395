import Escaping
import FoundationEssentials
import Planning

/// The SSH tunnel through which a replica reaches the database server of the other side.
///
/// SSH connects as root, and MariaDB lets root in on its socket without a password. The tunnel therefore ends at a
/// proxy whose system user has no account in MariaDB.
struct ReplicationRelay: Sendable {
    let sql: MoveSQL
    let replica: MoveSide

    private var context: MoveContext { sql.context }
    private var proxy: String { "trivet-relay-\(context.request.server)" }
    private var tunnel: String { "trivet-changes-\(replica == .estate ? "here" : "there")-\(context.request.server)" }

    /// Returns the estate's port for an old server. A replica remembers its port, so the formula must not change.
    static func estatePort(in context: MoveContext) async throws -> Int {
        let sum = try await context.check(Command("cksum", input: context.request.server + "\n"), "cksum failed")
        return 20_000 + (Int(sum.output.bytes(before: " ")) ?? 0) % 9000
    }

    /// Opens the tunnel, and returns its port on the replica's loopback address.
    func open() async throws -> Int {
        let estatePort = try await Self.estatePort(in: context)
        let port = replica == .estate ? estatePort : sql.oldServerPort
        let greeting = Command("bash", ["-c", "read -n 1 -t 2 < /dev/tcp/127.0.0.1/\(port)"])
        let listener = "/run/trivet-relay-\(estatePort).sock"
        let direction = replica == .estate ? "-L" : "-R"
        try await context.openTunnel(tunnel, forwarding: "\(direction) 127.0.0.1:\(port):\(listener)")
        try await startProxy(at: listener)
        if try await context.eventually({ try await context.run(greeting, on: replica).succeeded }) { return port }
        try await close()
        throw Failure(
            .unreachable,
            "the two database servers cannot reach each other through SSH",
            next: "allow forwarding in the sshd of \(context.request.server), "
                + "and see `journalctl -u \(tunnel) -u \(proxy)` on both servers"
        )
    }

    func close() async throws {
        guard FileManager.default.fileExists(atPath: "\(context.unitsDirectory)/\(tunnel).service") else { return }
        try await context.removeUnits(["\(tunnel).service"], on: .estate)
        // The old server may be gone by now, and the proxy is of no use without the tunnel.
        try? await context.removeUnits(["\(proxy).socket", "\(proxy).service"], on: replica.other)
    }

    private func startProxy(at listener: String) async throws {
        let socket = try await sql.value("SELECT @@socket", on: replica.other)
        guard Paths.isAbsolute(socket), socket.utf8.allSatisfy({ $0.isAlphanumeric || "-/._".utf8.contains($0) }) else {
            throw Failure(
                .refused,
                "MariaDB's socket in \(context.title(of: replica.other)) has an unusual path",
                next: "give it an absolute path without spaces"
            )
        }
        // A dynamic user has temporary directories of its own.
        let isHidden = ["/tmp", "/var/tmp"].contains { Paths.isWithin(socket, $0) }
        let socketUnit = "[Socket]\nListenStream=\(listener)\nRemoveOnStop=yes\n[Install]\nWantedBy=sockets.target"
        let serviceUnit = """
            [Service]
            DynamicUser=yes
            User=trivet-relay
            BindReadOnlyPaths=\(isHidden ? Paths.directory(of: socket) : "")
            ExecStart=/lib/systemd/systemd-socket-proxyd \(socket)
            """
        let script =
            #"cd "$0"; echo "$2" > "$1.socket"; echo "$3" > "$1.service"; systemctl enable -q --now "$1.socket""#
        try await context.check(
            Command("sh", ["-ec", script, context.unitsDirectory, proxy, socketUnit, serviceUnit]),
            on: replica.other,
            "starting \(proxy) in \(context.title(of: replica.other)) failed"
        )
    }
}
