import Planning

extension MovePlan {
    /// Returns a script that calls one of the functions that read an old server.
    package static func reading(_ function: String) -> String {
        let files: [[UInt8]] = [
            PackageResources.old_database_sh, PackageResources.inventory_database_sh, PackageResources.inventory_sh,
            PackageResources.inventory_paths_sh, PackageResources.inventory_references_sh,
            PackageResources.inventory_writers_sh,
        ]
        return ShellFile(Array(files.joined())).script(function)
    }

    package static func oldScriptPath(of app: String) -> String { "/etc/trivet-moving/\(app).sh" }

    /// Returns a shell command that stores its input as an application's script on the old server. The rename keeps a
    /// script that is still running intact.
    package static func oldScriptInstaller(of app: String) -> String {
        let file = oldScriptPath(of: app)
        return "mkdir -p -m 700 /etc/trivet-moving && cat > \(file).$$ && mv \(file).$$ \(file)"
    }

    /// Returns the script that controls the application on the old server. Its arguments name the function to call.
    ///
    /// - Parameter root: a directory that stands in for the server's root directory in tests.
    package func oldScript(of app: String, names: [String], root: String = "") -> String {
        let files: [[UInt8]] = [
            PackageResources.old_database_sh, PackageResources.old_sh, PackageResources.old_web_sh,
            PackageResources.old_finish_sh,
        ]
        return ShellFile(Array(files.joined())).script(
            "\"$@\"",
            values: [
                "ROOT": root, "APP": app, "NAMES": Self.list(names), "WEB": Self.list(names.isEmpty ? [] : web),
                "CONTAINERS": Self.list(containers.map { "\($0)=\($1)" }), "SLOW": Self.list(slow),
                "SERVICES": Self.list(services.map { "\($0)=\($1)" }), "ACCOUNTS": Self.list(accounts),
                "DATABASES": Self.list(databases), "CRON": Self.list(cron), "UNITS": Self.list(units ?? []),
                "AGENT": RequestChoice.agentName,
            ]
        )
    }

    private static func list(_ entries: [String]) -> String { entries.sorted().joined(separator: "\n") }
}
