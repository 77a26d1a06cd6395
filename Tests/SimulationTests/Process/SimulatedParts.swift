import ServiceLifecycle

@testable import Agent

/// Chooses the parts of the real agent that run in the simulation.
enum SimulatedParts {
    struct Mismatch: Error, CustomStringConvertible {
        let names: [String]

        var description: String { "only one of AgentParts.all and SimulatedParts lists \(names)" }
    }

    private static let simulated: Set<String> = [
        "VolumesPart", "FencePart", "DatabasePart", "PostgresPart", "FailoverPart", "VolumeGroupsPart",
        "PackageUpdatesPart", "HealthChecksPart", "BalancePart", "ReleasesPart",
    ]
    /// These are created but not started, because the programs and files that they need have no model.
    private static let idle: Set<String> = [
        "AgentStops", "MeshPart", "EdgePart", "FsyncGuardPart", "SpacePart", "ContainersPart", "OldCopiesPart",
        "PagesPart", "LogsPart", "TunnelPart", "DNSRecordsPart", "RequestsPart", "MonitoringPart", "JobsPart",
        "ConsolePart", "ImageUpdatesPart", "StandbyImagesPart", "RegistryPart", "BackupsPart",
        "RemovalPart", "CopiesPart", "UpdateTrialsPart",
    ]

    /// Returns the parts to start, and throws if the agent lacks a part or has an unknown one.
    static func running(among all: [any AgentPart]) throws -> [any AgentPart] {
        let names: [String] = all.map { name(of: $0) }
        let differences = simulated.union(idle).symmetricDifference(names)
        guard differences.isEmpty else { throw Mismatch(names: differences.sorted()) }
        return all.filter { simulated.contains(name(of: $0)) }
    }

    /// Leaves out the services that open a real socket, read this machine's files or need Patroni's API.
    static func services(of parts: [any AgentPart]) -> [any Service] {
        let all: [any Service] = parts.flatMap { $0.services }
        return all.filter { service in
            switch service {
            case is PluginListener, is VolumeMeter, is VolumeMaintenance: false
            case is PackageUpdateWatch, is HealthChecksPart, is PostgresCaretaker: false
            default: true
            }
        }
    }

    private static func name(of part: any AgentPart) -> String { String(describing: type(of: part)) }
}
