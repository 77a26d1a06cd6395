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
        if !result.succeeded {
            await report("updating the package lists")
            _ = try await Shell.run(Apt.command("apt-get", ["update", "-q"]))
            result = try await Self.attempt(names, removing: allowed)
        }
        guard result.succeeded else {
            throw Failure(
                .refused,
                "installing \(names.joined(separator: ", ")) failed",
                words: Failure.tail(result.errors.isEmpty ? result.output : result.errors, lines: 8),
                next:
                    "run `apt-get install \(names.joined(separator: " "))` on the host to see the error, then run `trivet apply` again"
            )
        }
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
