import Engines
import Escaping
import Estate
import FoundationEssentials
import Planning
import Platform
import Synchronization
import Systems
import TestSupport

@testable import Operations

/// The agents.
extension FakeEstate.State {
    mutating func reboot(_ host: String) -> CommandResult {
        boots[host] = (boots[host] ?? 1) + 1
        outdated.remove(host)
        return CommandResult(status: 0)
    }

    private mutating func noteExchange() {
        if lock == nil || services.values.contains(where: { $0.replicas > 0 }) { wasExchangedUnsafely = true }
    }

    mutating func copySnapshot(_ snapshot: String, to volume: String) -> CommandResult {
        guard volumes.insert(volume).inserted else {
            return CommandResult(status: Int32(BackupCommands.Status.present))
        }
        copiedSnapshots[volume] = snapshot
        return CommandResult(status: 0)
    }

    mutating func upgrade(_ host: String) -> CommandResult {
        if behind.remove(host) != nil { outdated.insert(host) }
        return CommandResult(status: 0)
    }

    mutating func exchangeTables(_ sql: String) -> CommandResult {
        noteExchange()
        let copy = sql.bytes(after: "IF(table_schema = '")?.bytes(before: "'") ?? ""
        let aside = sql.bytes(after: "CREATE DATABASE `")?.bytes(before: "`") ?? ""
        guard databases.contains(copy) else {
            let words = "ERROR 1644 (45000) at line 2: there are no such tables to take their place"
            return CommandResult(status: 1, errors: words)
        }
        guard !databases.contains(aside) else {
            let words = "ERROR 1007 (HY000) at line 2: Can't create database '\(aside)'; database exists"
            return CommandResult(status: 1, errors: words)
        }
        databases = databases.subtracting([copy]).union([aside])
        rename("forum", to: aside)
        rename(copy, to: "forum")
        return CommandResult(status: 0, output: "1\n")
    }

    mutating func lastRestore(_ command: Command, on host: String) -> CommandResult {
        if let text = command.input { lastRestores[host] = text }
        return CommandResult(status: lastRestores[host] == nil ? 1 : 0, output: lastRestores[host] ?? "")
    }

    func hasTables(askedBy sql: String) -> Bool {
        databases.contains(sql.bytes(after: "table_schema = '")?.bytes(before: "'") ?? "")
    }

    mutating func rename(_ name: String, to new: String) {
        if restored.remove(name) != nil { restored.insert(new) }
    }

    mutating func replace(_ request: VolumeRequest) -> VolumeReply {
        noteExchange()
        guard usedFor == 0 else {
            usedFor -= 1
            return VolumeReply(failure: Failure(.refused, "the volume \(request.volume) is used by a container"))
        }
        guard let other = request.other, let aside = request.aside, volumes.contains(other) else {
            return VolumeReply(failure: Failure(.invalid, "there is no such volume"))
        }
        guard !volumes.contains(aside) else {
            return VolumeReply(failure: Failure(.invalid, "the volume \(aside) already exists"))
        }
        if volumes.remove(request.volume) != nil { volumes.insert(aside) }
        rename(request.volume, to: aside)
        if crashesWhileRenaming == request.volume {
            hasCrashed = true
            return VolumeReply()
        }
        volumes.remove(other)
        volumes.insert(request.volume)
        rename(other, to: request.volume)
        return VolumeReply()
    }

    mutating func start(_ job: BackupJob, on host: String) -> BackupReply {
        if let own = jobs[host], own.looks > 0 {
            return BackupReply(failure: Failure(.locked, "it is \(own.job)"))
        }
        var next = FakeEstate.Job(job: job, began: (jobs[host]?.began ?? 0) + 100)
        if case .restore(let restore) = job {
            let isThere = volumes.union(databases).contains(restore.into)
            if isThere { (next.looks, next.status) = (0, BackupCommands.Status.present) }
            if restore.item.kind == .database { databases.insert(restore.into) } else { volumes.insert(restore.into) }
            restored.insert(restore.into)
        }
        jobs[host] = next
        return BackupReply()
    }

    mutating func records(of host: String) -> [BackupRecord] {
        guard let own = jobs[host], let job = try? StatusCoding.encoder().encode(own.job) else { return [] }
        let head = "\(BackupRecord.begin) \(own.began) \(String(decoding: job, as: UTF8.self))"
        defer { if own.looks > 0 { jobs[host]?.looks -= 1 } }
        let end = "\n\(BackupRecord.end) \(own.began + 90) \(own.status)"
        return [BackupRecord(log: head + (own.looks > 0 ? "" : end), host: host, isAlive: true)].compactMap(\.self)
    }
}
