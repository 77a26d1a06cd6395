package import Engines
import Escaping
import Estate
import Hosts
import Planning
package import Systems

/// Builds a copy of a stack on this host, and removes it again. If the process is killed, the host's agent does that.
package struct CopyRun: Sendable {
    /// A copy whose network and data are ready, and whose services can be started.
    package struct Stage: Sendable {
        package let gateway: CopyGatewayContainer
        /// The live services that take part.
        package let models: [Docker.Service]
        package let mariaDB: CopyMariaDB?
        fileprivate let services: CopyServices
        fileprivate let places: [String: String]
        fileprivate let docker: Docker.Client

        package func start(_ model: Docker.Service) async throws {
            let spec: JSONValue = services.spec(like: try await docker.spec(service: model.id), places: places)
            let server: String = ImageReference(spec["TaskTemplate"]["ContainerSpec"]["Image"].text ?? "").server
            let logins = Stack.logins(HostFile.text(ImageUpdatesSystem.logins) ?? "{}")
            let login: Docker.Login? = logins.first { ImageReference("\($0.key)/any").server == server }?.value
            try await docker.create(service: spec, login: login)
        }
    }

    private let copy: StackCopy
    private let docker: Docker.Client
    private let context: JobContext
    package var paths: CopyPaths

    package init(_ copy: StackCopy, docker: Docker.Client, log: JobLog) {
        var places = JobPlaces()
        paths = CopyPaths(copy.name)
        places.root = paths.directory
        // A copy reads backups only through the `past` of its request, and never writes one.
        let storage: VolumeConfig? = HostFile.text(VolumeConfig.path).flatMap(VolumeConfig.init(text:))
        context = JobContext(
            request: BackupJobRequest(.tidy, host: copy.host, volumes: storage, places: places),
            log: log
        )
        self.copy = copy
        self.docker = docker
    }

    /// Runs `body` with the copy's network and data, and then removes the copy.
    package func with(_ body: (Stage) async throws -> Void) async throws {
        let lock = try await FileLock.awaiting(paths.lock)
        defer { lock.release() }
        let removal = CopyRemoval(paths, docker: docker)
        try await removal.run()
        // The database servers' users must be able to reach their directories.
        try HostFile.makeDirectory(paths.directory, mode: 0o755)
        let outcome = await Result.of { try await build(body) }
        // An unstructured task does not inherit the cancellation.
        let removed = await Task { try await removal.run() }.result
        try outcome.get()
        try removed.get()
    }

    private func build(_ body: (Stage) async throws -> Void) async throws {
        let services = CopyServices(copy, node: try await docker.info().swarm?.nodeID ?? "")
        let models = try await docker.services(filters: ["label": ["\(Labels.stack)=\(copy.stack)"]]).filter(
            services.includes
        )
        let kinds: [BackupItem.Kind] = copy.databases?.items.map(\.kind) ?? []
        let mariaDB =
            kinds.contains(.database)
            ? copy.databases.map { CopyMariaDB(databases: $0, paths: paths, context: context) } : nil
        let postgres =
            kinds.contains(.postgres)
            ? try copy.databases.map { try CopyPostgres(databases: $0, paths: paths, context: context) } : nil
        let files = CopyFiles(copy: copy, paths: paths, context: context)
        context.log.progress("creating its network")
        async let starting = CopyGatewayContainer.start(services, at: paths, docker: docker)
        let temporary: TemporaryMariaDB? = try await mariaDB?.install()
        try await postgres?.install()
        let gateway = try await starting
        if let address = copy.databases?.address { try await gateway.take(address) }
        func fill(_ server: PostgresClient?) async throws {
            try await files.takeSnapshot(for: models)
            async let places = files.make(for: models)
            try await mariaDB?.fill(from: copy.past)
            if let server { try await postgres?.fill(server, from: copy.past) }
            try await body(
                Stage(
                    gateway: gateway,
                    models: models,
                    mariaDB: mariaDB,
                    services: services,
                    places: try await places,
                    docker: docker
                )
            )
        }
        func withPostgres() async throws {
            guard let postgres else { return try await fill(nil) }
            try await postgres.serve(behind: gateway) { try await fill($0) }
        }
        guard let mariaDB, let temporary else { return try await withPostgres() }
        try await mariaDB.serve(temporary, behind: gateway, withPostgres)
    }
}

extension Docker.Client {
    /// Returns the container of a service's failed task, or else that of its newest.
    package func tellingContainer(of service: String) async throws -> String? {
        let all = try await tasks(filters: ["service": [service]])
        let id: String? = (all.first { $0.status?.state == .failed } ?? all.newest.first)?.status?.container?.id
        return id == "" ? nil : id
    }
}
