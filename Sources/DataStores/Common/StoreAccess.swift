package import EngineTypes
package import Estate
package import Planning
package import Platform
package import Systems

/// The information about the local host that Trivet's agent passes to a ``DataStore``.
package struct StoreHost: Sendable {
    let name: String
    /// Whether the estate has no other host.
    let isAlone: Bool
    let volumes: any LocalVolumes

    package init(name: String, isAlone: Bool, volumes: any LocalVolumes) {
        self.name = name
        self.isAlone = isAlone
        self.volumes = volumes
    }
}

/// Access to the volumes that are mounted on the local host.
package protocol LocalVolumes: Sendable {
    func config() throws -> VolumeConfig
    func list(within seconds: Double) async throws -> [String]
    func makeSnapshot(_ snapshot: String, of name: String) async throws
}

/// The connections and callbacks that a ``DataStore`` uses when it runs on the operator's machine.
package struct StoreAccess: Sendable {
    package let estate: Estate
    package let hosts: any HostAccess
    let operatorName: String
    package let time: Stopwatch
    let status: @Sendable (StatusSubject) async throws -> EstateStatus
    package let services: @Sendable () async throws -> [Docker.Service]
    /// Whether the operator has pressed Ctrl-C.
    package let isStopping: @Sendable () -> Bool
    package let say: @Sendable (String) -> Void

    package init(
        estate: Estate,
        hosts: any HostAccess,
        operatorName: String,
        time: Stopwatch,
        status: @escaping @Sendable (StatusSubject) async throws -> EstateStatus,
        services: @escaping @Sendable () async throws -> [Docker.Service],
        isStopping: @escaping @Sendable () -> Bool,
        say: @escaping @Sendable (String) -> Void
    ) {
        self.estate = estate
        self.hosts = hosts
        self.operatorName = operatorName
        self.time = time
        self.status = status
        self.services = services
        self.isStopping = isStopping
        self.say = say
    }

    func lines(of command: Command, on host: String) async throws -> [String] {
        try await hosts.run(command, on: host, "the data cannot be read", next: "trivet status").lines
    }
}
