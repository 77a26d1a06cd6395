import EngineTypes
import Engines
import Estate
import Hosts
import Lab
import Planning
import Platform
import RouterProtocol
import Systems
import Trust

@testable import Commands
@testable import Migration
@testable import Operations

/// The type behind each heading of the lists in `Tests/Released`.
enum ReleasedTypes {
    static let printed: [String: any (Codable & Sendable).Type] = [
        "add": AddCommand.Report.self,
        "adopt": Adoption.Entry.self,
        "alerts list": AlertsReport.self,
        "alerts chat": Telegram.Chat.self,
        "backup status": EstateBackups.self,
        "backup list": BackupListCommand.Row.self,
        "check": CheckCommand.Report.self,
        "db check": OldDatabases.Finding.self,
        "db status": DatabaseReport.self,
        "db status with PostgreSQL": PostgresStatusOutput.self,
        "db top": EstateSessions.self,
        "db top --postgres": [String: [PostgresActivity]].self,
        "db users": DatabaseUserRow.self,
        "events": JournalEntry.self,
        "image list": RegistryListing.Image.self,
        "image build, image push": PushedImage.self,
        "image prune, image remove": RemovedImages.self,
        "jobs": JobStatus.self,
        "lab status": LabHostStatus.self,
        "logs": LogEntry.self,
        "maintenance list": MaintenanceNotice.self,
        "metrics": MetricSeries.self,
        "move": MoveReport.self,
        "operator list": Recipients.Operator.self,
        "plan": Plan.self,
        "ps": ContainerStatus.self,
        "rebalance": Balance.Plan.self,
        "requests": VisitorRequest.self,
        "requests --summary": RouteTraffic.self,
        "routes": RouteReport.self,
        "secret list": SecretCommand.List.Row.self,
        "server list": CloudServer.self,
        "status": EstateStatus.self,
        "storage": StorageReport.self,
        "token create": TokenCommand.Create.Created.self,
        "token list": DeployToken.self,
        "update list": UpdateStatus.self,
        "version": VersionReport.self,
        "volume list, volume show": VolumeStatus.self,
        "volume list --removed": RemovedVolume.self,
        "volume snapshots": VolumeSnapshotsCommand.Row.self,
    ]

    static let stored: [String: any (Codable & Sendable).Type] = [
        "agent settings": AgentSettings.self,
        "apply history": ApplyHistory.self,
        "backup job": BackupJob.self,
        "backup settings": BackupSettings.self,
        "console devices": ConsoleUsers.self,
        "cut-over checkpoint": [CutOver.Checkpoint].self,
        "cut-over page expectations": PageExpectation.self,
        "data hold": DataHold.self,
        "database forks": HostDatabase.Fork.self,
        "database settings": DatabaseCluster.self,
        "freshness watches": FreshnessWatch.self,
        "heartbeat watches": HeartbeatWatch.self,
        "heartbeats": JobRecord.self,
        "held volumes": HeldVolumes.self,
        "image update settings": StackUpdates.self,
        "image update state": ImageUpdateState.self,
        "job run": JobRun.self,
        "job settings": Job.self,
        "lab": Lab.self,
        "last restore": LastRestore.self,
        "lock holder": LockHolder.self,
        "maintenance": MaintenanceState.self,
        "manifest": Facts.Record.self,
        "move plan": MovePlan.self,
        "move record": MoveRecord.self,
        "old copy report": OldCopyReport.self,
        "old copy watch": OldCopyWatch.Subject.self,
        "postgres router settings": PostgresRouterSettings.self,
        "postgres settings": PostgresCluster.self,
        "replaced DNS records": Cloudflare.Record.self,
        "route rules": StoredRules.self,
        "routing table": RoutingTable.self,
        "volume holder": VolumeHolder.self,
        "volume settings": VolumeConfig.self,
        "volume sizes": VolumeHistory.self,
    ]

    /// These are stored with `StatusCoding`. The others store a date as a number.
    static let storedWithTextDates = [
        "apply history", "backup job", "image update state", "job run", "last restore", "maintenance",
    ]
}

/// The output of `trivet db status` in an estate without MariaDB. `BothEngines` itself cannot be decoded.
private struct PostgresStatusOutput: Codable, Sendable {
    let postgres: PostgresAccess.Report

    func encode(to encoder: any Encoder) throws {
        try BothEngines<DatabaseReport, PostgresAccess.Report>(mariaDB: nil, postgres: postgres).encode(to: encoder)
    }
}
