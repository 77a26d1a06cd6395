import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
package import Systems
import Trust
import Workspace

/// Manages the estate's servers at its cloud provider, including the first SSH login to each.
package struct ServerAccount: Workflow {
    package let context: OperationContext
    let estate: Estate
    let spec: CloudSpec
    package let cloud: any Cloud
    private let authority: Authority

    var known: KnownHosts { KnownHosts(directory: workspace.directory) }

    /// Returns the estate's cloud account, or nil if the estate file has no `cloud:`.
    static func of(_ context: OperationContext) async throws -> ServerAccount? {
        guard (try? context.workspace.estate())?.cloud != nil else { return nil }
        return try await ServerAccount(context)
    }

    package init(_ context: OperationContext) async throws {
        try self.init(context, secrets: await context.workspace.store.load())
    }

    /// Creates a client for the estate's cloud account, with the API token from the estate's secrets.
    ///
    /// - Parameter endpoint: overrides the API URL, as `HCLOUD_ENDPOINT` does for Hetzner's own tools.
    init(
        _ context: OperationContext,
        secrets: [String: Secret],
        endpoint: String? = ProcessInfo.processInfo.environment["HCLOUD_ENDPOINT"]
    ) throws {
        self.context = context
        let workspace = context.workspace
        estate = try workspace.estate()
        guard let spec = estate.cloud else {
            throw Failure(
                .invalid,
                "the estate has no cloud account",
                next: "add `cloud:` as described in docs/guides/provision-servers.md"
            )
        }
        guard let token = secrets[spec.token.name] else {
            throw Failure(
                .invalid,
                "there is no secret \(spec.token.name)",
                next: "trivet secret set \(spec.token.name)"
            )
        }
        self.spec = spec
        authority = try Authority(directory: workspace.directory, secrets: secrets)
        switch spec.provider {
        case .hetzner:
            let address = endpoint ?? Hetzner.address
            guard address.hasBytePrefix("https://") || URL(string: address)?.host() == "127.0.0.1" else {
                throw Failure(
                    .invalid,
                    "HCLOUD_ENDPOINT must use HTTPS, because it receives the API token",
                    next: "unset HCLOUD_ENDPOINT"
                )
            }
            let client = Hetzner.Client(token: token.reveal().filter { !$0.isWhitespace }, address: address) {
                seconds,
                why in
                if let why { context.dialogue.say("Hetzner: \(why); waiting \(seconds) s") }
                try await context.time.sleep(.seconds(seconds))
            }
            cloud = HetznerCloud(client: client, estate: estate.name, spec: spec)
        }
    }

    /// Lists the estate's servers. It also pins their SSH host keys, because another operator may have provisioned
    /// them.
    package func servers() async throws -> [CloudServer] {
        let all = try await cloud.servers(named: estate.hosts.map { ServerPlan.name(of: $0.name, in: estate) })
        for server in all where server.isOwn && server.entered != nil && server.host != nil {
            try pin(server, isFirstTime: false)
        }
        return all
    }

    /// Returns the unused public addresses. It excludes those of the estate's hosts, which are unassigned while a
    /// server is being replaced.
    package func spareAddresses() async throws -> [CloudAddress] {
        let awaited = estate.hosts.compactMap { host in
            host.server.map {
                CloudAddress.name(
                    ofServer: ServerPlan.name(of: host.name, in: estate),
                    at: $0.location ?? spec.location
                )
            }
        }
        return try await cloud.spareAddresses().filter { !awaited.contains($0.name) }
    }

    func plan(for hosts: [Host], allowsLowMemory: Bool = false) async throws -> ServerPlan {
        async let (catalogue, spare) = (cloud.catalogue(), spareAddresses())
        return try await ServerPlan(
            estate,
            spec,
            hosts: hosts,
            servers: servers(),
            catalogue: catalogue,
            known: Set(known.servers.keys),
            spareAddresses: spare,
            allowsLowMemory: allowsLowMemory
        )
    }

    /// Provisions the servers in parallel. One failure does not stop the others.
    func provide(_ requests: [ProvisioningRequest]) async throws {
        let keys = try await operatorKeys()
        let outcomes = await requests.mapInParallel { (request: ProvisioningRequest) -> Failure? in
            do { try await provide(request, keys: keys) } catch {
                return Failure.of(error, while: "provisioning").on(request.host ?? request.name)
            }
            return nil
        }
        let failures: [Failure] = outcomes.compactMap { $0 }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    /// The command that runs a script as root on a server.
    func command(on server: CloudServer, _ script: String) -> Command {
        let host = Host(
            name: server.name,
            ssh: .remote(user: "root", host: server.address ?? "", port: nil),
            address: ""
        )
        var command = workspace.connector.command(for: host, script: script)
        command.timeout = 1800
        return command
    }

    func delete(_ server: CloudServer) async throws {
        try await cloud.delete(server)
        try known.pin(server: server.host ?? server.name, at: server.address ?? "", keys: [])
    }

    private func provide(_ request: ProvisioningRequest, keys: [String]) async throws {
        var request = request
        let name = request.host ?? "image"
        request.keys = keys
        request.nonce = String(UInt64.random(in: 0 ... .max), radix: 36)
        let first = try authority.hostKeys(nonce: request.nonce).first
        request.userData = ServersSystem.userData(hostname: name, key: first.privateText, publicKey: first.publicLine)
        say("\(name): provisioning")
        let server = try await cloud.provide(request)
        say("\(name): waiting for SSH at \(server.address ?? "its address")")
        try pin(server, isFirstTime: server.entered == nil)
        try await enter(server, address: request.network?.address)
        try await cloud.note(entered: server)
        try pin(server, isFirstTime: false)
        say("\(name): ready")
    }

    private func pin(_ server: CloudServer, isFirstTime: Bool) throws {
        guard let address = server.address else { return }
        let keys = try authority.hostKeys(nonce: server.nonce)
        try known.pin(
            server: server.host ?? server.name,
            at: address,
            keys: isFirstTime ? [keys.first, keys.lasting] : [keys.lasting]
        )
    }

    /// Waits for SSH and runs the initial setup. A new server is rebooted once if its private interface does not
    /// appear.
    private func enter(_ server: CloudServer, address: String?) async throws {
        var entering = command(on: server, ServersSystem.entering(server, waitingFor: address, seconds: 45))
        entering.input = try authority.hostKeys(nonce: server.nonce).lasting.privateText.reveal()
        var mayReboot = server.entered == nil
        try await time.poll(within: .seconds(420), every: .seconds(1)) { () -> PollResult<Void> in
            let result = try await programs.run(entering)
            switch result.status {
            case 0: return .done(())
            case 255: return .waiting(Failure.tail(result.errors, lines: 2))
            case ServersSystem.noInterface where mayReboot:
                mayReboot = false
                say("\(server.name) has no private network interface; rebooting it")
                _ = try await programs.run(command(on: server, "systemctl reboot"))
                return .waiting(nil)
            case ServersSystem.noInterface:
                throw Failure(
                    .failed,
                    "no interface of \(server.name) gets the address \(address ?? "")",
                    next: "detach it from its network in the provider's console, then run the same command again"
                )
            default:
                throw Failure(
                    .failed,
                    "\(server.name) could not be set up",
                    words: Failure.tail(result.errors),
                    next: "run the same command again"
                )
            }
        } late: {
            throw Failure(
                .timeout,
                "cannot log in to \(server.name) over SSH",
                words: $0,
                next: "check its screen in the provider's console, then run the same command again"
            )
        }
    }

    /// Returns the operator's public SSH keys, from the identity files and the SSH agent.
    private func operatorKeys() async throws -> [String] {
        let script =
            #"ssh -G "$@" server.invalid | sed -n "s|^identityfile ~|$HOME|p; s|^identityfile ||p" | while read -r key; do cat "$key.pub"; done; ssh-add -L"#
        let found = try await programs.run(
            Command("sh", ["-c", script, "trivet"] + (workspace.connector.configuration.map { ["-F", $0] } ?? []))
        )
        let keys = found.lines.map { $0.split(separator: " ").prefix(2).joined(separator: " ") }.filter {
            $0.contains(" AAAA") && !$0.contains("-cert-")
        }
        guard !keys.isEmpty else {
            throw Failure(
                .invalid,
                "you have no SSH key for logging in to the servers",
                next: "ssh-keygen -t ed25519"
            )
        }
        return Set(keys).sorted()
    }
}
