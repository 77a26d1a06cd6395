/// Builds APT and dpkg commands that never prompt and that keep existing configuration files.
package enum Apt {
    package static func command(_ name: String, _ arguments: [String]) -> Command {
        Command(
            name,
            arguments,
            environment: ["DEBIAN_FRONTEND": "noninteractive", "NEEDRESTART_SUSPEND": "1"],
            timeout: 1800
        ).whileProgressing
    }

    package static func install(_ names: [String], options: [String] = []) -> Command {
        let usual = [
            "-y", "-q", "--no-install-recommends", "-o", "Dpkg::Options::=--force-confold", "-o",
            "DPkg::Lock::Timeout=300",
        ]
        return command("apt-get", ["install"] + usual + options + names)
    }

    /// Waits for another installation to end, which dpkg itself cannot do. It changes nothing.
    package static let awaitLock = command("apt-get", ["check", "-qq", "-o", "DPkg::Lock::Timeout=300"])

    /// Prints what an installation would do. It changes nothing and takes no lock.
    package static func simulate(_ names: [String]) -> Command {
        install(names, options: ["--simulate", "--allow-change-held-packages", "-o", "Debug::NoLocking=1"])
    }

    /// The packages that a simulation would remove, from lines such as `Remv docker-ce [5:29.0.0]`.
    ///
    /// Debian 13 has renamed many libraries with the suffix `t64`. Replacing one with its successor loses nothing.
    package static func removals(in simulation: CommandResult) -> [String] {
        let installed = packages(in: simulation, after: ["Inst"])
        return allRemovals(in: simulation).filter { !installed.contains("\($0)t64") }
    }

    package static func allRemovals(in simulation: CommandResult) -> [String] {
        packages(in: simulation, after: ["Remv", "Purg"])
    }

    private static func packages(in simulation: CommandResult, after verbs: [Substring]) -> [String] {
        simulation.lines.map { $0.split(separator: " ") }.filter { $0.count > 1 && verbs.contains($0[0]) }
            .map { String($0[1]) }.sorted()
    }

    package static func refusal(toRemove removed: [String], for installed: [String]) -> Failure {
        Failure(
            .refused,
            "installing \(installed.joined(separator: ", ")) would remove \(removed.joined(separator: ", "))",
            next:
                "if nothing needs them, run `apt-get remove \(removed.joined(separator: " "))` on the host, then `trivet apply` again"
        )
    }
}
