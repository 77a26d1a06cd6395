package import Planning

extension Packages: BatchObservedResource {
    package func observe() async throws -> Observed { try await observe(in: .of([.packages(self)])) }

    func observe(in overview: BatchedHostState) async throws -> Observed { overview.packages.only(watched) }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        let missing = try await observe().installed
        let wanted = packages.filter { missing[$0] == nil }
        if !wanted.isEmpty { try await install(wanted, removing: change.removedPackages ?? [], report: report) }
        if !held.isEmpty { try await Shell.check(Command("apt-mark", ["hold"] + held)) }
    }

    private func install(_ names: [String], removing allowed: [String], report: @escaping Reporter) async throws {
        await report("installing \(names.joined(separator: ", "))")
        // The check itself fails after an interrupted installation, which the next step repairs.
        _ = try await Shell.run(Apt.awaitLock)
        // Finish any interrupted installation. This does nothing if dpkg's state is clean.
        try await Shell.check(
            Apt.command("dpkg", ["--force-confold", "--configure", "-a"]),
            what: "finishing an interrupted installation failed"
        )
        var result = try await Self.attempt(names, removing: allowed)
        var updateErrors = ""
        if !result.succeeded {
            updateErrors = try await Self.updateLists(report: report)
            result = try await Self.attempt(names, removing: allowed)
        }
        guard result.succeeded else {
            throw Failure(
                .refused,
                "installing \(names.joined(separator: ", ")) failed",
                words: Failure.tail(updateErrors + (result.errors.isEmpty ? result.output : result.errors), lines: 8),
                next:
                    "run `apt-get update && apt-get install \(names.joined(separator: " "))` on the host to see the error, then run `trivet apply` again"
            )
        }
    }

    /// Updates the package lists, and returns APT's complaints. APT does not wait for the lock on the lists, which a
    /// new server's own first update holds.
    static func updateLists(
        run: (Command) async throws -> CommandResult = { try await Shell.run($0) },
        report: @escaping Reporter
    ) async throws -> String {
        await report("updating the package lists")
        var errors = ""
        try await Stopwatch().poll(within: .seconds(600), every: .seconds(2), telling: report) {
            errors = try await run(Apt.command("apt-get", ["update", "-q"])).errors
            return errors.contains("Could not get lock") ? .waiting("waiting for another run of APT") : .done(())
        } late: { _ in
        }
        return errors
    }

    /// Installs packages after a simulated run, because APT removes any package that conflicts with a new one.
    ///
    /// - Throws: ``Failure`` when it would remove a package that the plan did not name.
    static func attempt(
        _ names: [String],
        removing allowed: [String],
        run: (Command) async throws -> CommandResult = { try await Shell.run($0) }
    ) async throws -> CommandResult {
        let simulation = try await run(Apt.simulate(names))
        guard simulation.succeeded else { return simulation }
        let unplanned = Apt.removals(in: simulation).filter { !allowed.contains($0) }
        guard unplanned.isEmpty else { throw Apt.refusal(toRemove: unplanned, for: names) }
        return try await run(
            Apt.install(names, options: Apt.allRemovals(in: simulation).isEmpty ? ["--no-remove"] : [])
        )
    }
}
