internal import DataStores
internal import Operations
internal import Engines
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Planning
internal import Systems

/// Puts a stack's data back to the mark of an update. All names come from the mark, so a second run finds what the first has done.
struct DataUndo: Sendable {
    let option: EstateOption
    let view: UpdateView
    let unit: UpdateStatus
    let last: UpdateStatus.Last
    let mark: UpdateRun.Mark

    private func named(_ name: String, _ word: String) -> String {
        "\(name)_\(word)_\(SnapshotRota.stamp(mark.time).filter(\.isNumber))"
    }

    private func replacement(_ name: String) -> DatabaseReplacement {
        DatabaseReplacement(database: name, other: named(name, "before"), aside: named(name, "after"))
    }

    func run(isSaid: Bool) async throws {
        let (workspace, files) = (try option.workspace(), try VolumeView(option))
        let design = try await workspace.intent()
        let present = try await files.all().volumes.map(\.name)
        let volumes = mark.volumes.filter { !present.contains(named($0, "after")) || !present.contains($0) }
        let server = mark.databases.isEmpty ? "" : try await DbView(option).server(DbView(option).status()).name
        var databases: [String] = []
        for name in mark.databases where try await query(replacement(name).look, on: server).last != "1" {
            databases.append(name)
        }
        let restores = try await restores(
            databases.map { BackupItem(.database, $0) }
                + (mark.hasSnapshots ? [] : volumes.map { BackupItem(.volume, $0) })
        )
        let stacks =
            [unit.stack]
            + design.stacks.filter { $0.databases(in: design.estate).contains(where: mark.databases.contains) }.map(
                \.name
            )
        let users = try await ServiceChanger.find(among: view.hosts) { _ in }.users(of: mark.volumes, stacks: stacks)

        Terminal.say("  ~ \(unit.name): the image that it had before \(LocalTime.text(mark.time))")
        for name in databases {
            Terminal.say("  ~ database \(name): as it was then; \(try await changedTables(name, on: server))")
        }
        for name in volumes where present.contains(name) {
            let time = restores.first { $0.item.kind == .volume && $0.item.volume == name }?.snapshot.time
            let words = try await changedFiles(files.find(name, host: nil), since: time ?? mark.time)
            Terminal.say(
                "  ~ volume \(name): \(time.map { "its backup of \(LocalTime.text($0))" } ?? "as it was then"); \(words)"
            )
        }
        Terminal.say("  - stopped meanwhile: \(users.joined(separator: ", "))")
        try Terminal.agree("Go back, without what was written since?", otherwise: "nothing was changed", isSaid: isSaid)

        try await copy(mark.hasSnapshots ? volumes.filter(present.contains) : [], restores, design.estate)
        let locked = LockedChange(workspace: workspace, estate: design.estate, subject: unit.name)
        try await locked.perform("trivet update back --with-data") { [databases] sessions in
            let changer = try await ServiceChanger.find(among: LastingSessions(sessions)) { Terminal.say($0) }
            Terminal.say("the services stop; should this be cut off, the same command finishes it")
            try await changer.hold(users)
            try await view.goBack(unit.name, from: last)
            try await exchange(databases, on: server, volumes, changer, users)
            try await changer.release(users)
            let kept = (mark.databases + mark.volumes).map { named($0, "after") }.joined(separator: ", ")
            return "\(unit.name) runs the image before, on its data of then; the newer data is in \(kept)"
        }
    }

    /// Beside what is there, while all runs.
    private func copy(_ volumes: [String], _ restores: [BackupRestore], _ estate: Estate) async throws {
        for name in volumes {
            guard let host = view.hosts.reachable.first else { break }
            Terminal.say("copying \(name) from its snapshot")
            let copying = mark.copying(name, to: named(name, "before"))
            _ = try await view.hosts.run(
                copying,
                on: host,
                "the snapshot of \(name) cannot be copied",
                next: "`trivet storage` shows the free space"
            )
        }
        guard !restores.isEmpty else { return }
        let backups = try BackupView(option)
        let hosts = try await backups.report().hosts
        try await backups.follow(hosts.map(\.host)) { follower, report in
            try await Restorer(follower, isAll: true, report: report).run(
                restores,
                on: hosts,
                first: estate.hosts.first?.name
            )
        }
    }

    /// Databases first: MariaDB may refuse, and then nothing has changed. After a later failure the services stay paused, since their data is of two moments.
    private func exchange(
        _ databases: [String],
        on server: String,
        _ volumes: [String],
        _ changer: ServiceChanger,
        _ users: [String]
    ) async throws {
        for name in databases {
            do {
                _ = try await DatabaseReplacer(replacement(name), on: [server], of: view.hosts) { Terminal.say($0) }.run
                {
                    _ = try? await BackupView(option).wish([BackupItem(.database, name)])
                }
            } catch let failure as Failure where failure.kind == .refused && name == mark.databases.first {
                try? await changer.release(users)
                throw failure
            }
        }
        for name in volumes {
            let (files, aside) = (try VolumeView(option), named(name, "after"))
            let isHalfDone = try await files.all().volumes.contains { $0.name == aside }
            _ = try await VolumeReplacer(
                name,
                by: files.find(named(name, "before"), host: nil),
                keeping: isHalfDone ? "\(aside)_2" : aside,
                who: Operator.name,
                hosts: view.hosts,
                timeout: .seconds(300),
                stopping: { false },
                report: { Terminal.say($0) }
            ).run()
        }
    }

    private func restores(_ items: [BackupItem]) async throws -> [BackupRestore] {
        guard !items.isEmpty else { return [] }
        let backups = try BackupView(option)
        let saved = try await backups.snapshots().filter { $0.time <= mark.time }.flatMap { one in
            one.tags.compactMap(BackupItem.init).map { ($0, one) }
        }
        let hosts = try await backups.report().hosts
        return try items.map { wanted in
            guard let (item, snapshot) = saved.first(where: { $0.0.kind == wanted.kind && $0.0.volume == wanted.name }),
                item.kind != .database || hosts.contains(where: { $0.hasChanges(since: snapshot.time) })
            else { throw lost(wanted.name, "it has no backup of that day, or its binary logs have expired") }
            return BackupRestore(
                item: item,
                snapshot: snapshot,
                into: named(wanted.name, "before"),
                until: item.kind == .database ? mark.time : nil
            )
        }
    }

    private func lost(_ name: String, _ why: String) -> Failure {
        Failure(
            .refused,
            "\(name) cannot be put back to \(LocalTime.text(mark.time)): \(why)",
            next:
                "`trivet update back \(unit.name)`, then `trivet restore \(name) --replace --at TIME` with a time of `trivet backup list`"
        )
    }

    private func changedTables(_ name: String, on server: String) async throws -> String {
        let tables = try await query(mark.changedTables(of: name), on: server)
        return tables.isEmpty
            ? "MariaDB knows of no table that was written since" : "written since: \(Self.some(tables))"
    }

    private func changedFiles(_ volume: VolumeStatus, since: Date) async throws -> String {
        if mark.hasSnapshots,
            try await VolumeView(option).snapshots(of: volume.name).snapshots?.contains(mark.snapshot) != true
        {
            throw lost(volume.name, "its snapshot has expired")
        }
        let files = try await query(
            mark.changedFiles(of: volume.name, since: since),
            on: volume.host ?? view.hosts.reachable.first ?? ""
        )
        return files.isEmpty ? "no file was written since" : "written since: \(Self.some(files))"
    }

    private func query(_ command: Command, on host: String) async throws -> [String] {
        try await view.hosts.run(command, on: host, "the data cannot be read", next: "trivet status").lines
    }

    private static func some(_ names: [String]) -> String {
        Terminal.visible(names.prefix(8).joined(separator: ", "))
            + (names.count > 8 ? " and \(names.count > 10_000 ? "over " : "")\(names.count - 8) more" : "")
    }
}
