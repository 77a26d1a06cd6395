import Escaping
import Estate

/// Asks about the programs that run next to a site. For Debian's PostgreSQL, it also writes the files that the official
/// image needs, because Debian keeps a cluster's configuration outside its data directory.
extension Application {
    mutating func decide(on service: LocalService) {
        guard !localServices.contains(where: { $0.title == service.title }) else { return }
        localServices.append(service)
        let steps: String =
            service.postgres.map { carryingSteps(for: $0) }
            ?? "add it to the stack, as in docs/guides/migrate-server.md#local-services."
        decide(
            MoveDecision.name("service", for: service.title),
            "\(service.source) seems to connect to \(service.title), which stays on the old server with its data. "
                + "If the site needs it, \(steps)"
        )
    }

    private func carryingSteps(for cluster: OldPostgres) -> String {
        let service = Self.serviceName(of: cluster)
        let path = Quote.json(cluster.directory)
        let volume = Quote.json("\(name)_\(service)")
        let folder = #"{ "path": \#(path), "volume": \#(volume), "isDatabase": true }"#
        return "add stacks/\(name)/\(service).yaml, which runs PostgreSQL \(cluster.version), to the stack's `compose` "
            + "list. In moving.json, add \(cluster.unit) to `units`, and `\(folder)` to `folders`. Then run "
            + "`trivet apply`. The move then takes all databases of that cluster, and stops it on the old server."
    }

    private static func serviceName(of cluster: OldPostgres) -> String {
        cluster.port == 5432 ? "postgres" : "postgres-\(cluster.port)"
    }

    /// Writes a Compose file that the operator can add to the stack, with the configuration that it mounts.
    mutating func writeFiles(for cluster: OldPostgres, like image: SiteImage) {
        let service = Self.serviceName(of: cluster)
        var document = YAMLValue.mapping([])
        for site in sites.services {
            document.set(
                ["services", site.name, "environment", "LOCAL_SERVICES"],
                to: .text("\(service):\(cluster.port)")
            )
        }
        document.set(["services", service], to: Self.composeEntry(of: cluster, like: image))
        document.set(["volumes", service], to: .mapping([]))
        files["\(service).yaml"] =
            "# Runs the old server's PostgreSQL. MOVING.md says how to turn it on.\n" + document.block
        let own: [String] = ["listen_addresses = '*'", "hba_file = '/etc/postgresql/pg_hba.conf'", ""]
        files["\(service).conf"] = (cluster.settings + own).joined(separator: "\n")
        // The method `md5` also accepts the passwords that are stored for SCRAM.
        files["\(service)-hba.conf"] = "local all all trust\nhost all all all md5\n"
    }

    /// The image has the old server's release and locales, because indexes depend on the C library's sort order.
    private static func composeEntry(of cluster: OldPostgres, like image: SiteImage) -> YAMLValue {
        let service = serviceName(of: cluster)
        let data = cluster.version < 18 ? "/var/lib/postgresql/data" : "/var/lib/postgresql/\(cluster.version)/docker"
        var entry = YAMLValue.texts(["image": "postgres:\(cluster.version)\(image.tagSuffix)"])
        let locales: [String] = image.locales.filter { !$0.hasBytePrefix("en_US.UTF-8") }
        if !locales.isEmpty {
            let lines: String = locales.map(Quote.shellAlways).joined(separator: " ")
            let script = #"printf '%s\n' \#(lines) >> /etc/locale.gen && locale-gen && exec docker-entrypoint.sh "$@""#
            entry["entrypoint"] = .inline(.texts(["sh", "-c", Escape.dollars(script), "sh"]))
        }
        entry["command"] = .inline(.texts(["postgres", "-c", "config_file=/etc/postgresql/postgresql.conf"]))
        if cluster.port != 5432 { entry["environment"] = .texts(["PGPORT": "\(cluster.port)"]) }
        let mounts: [String] = [
            "\(service):\(data)", "./\(service).conf:/etc/postgresql/postgresql.conf:ro",
            "./\(service)-hba.conf:/etc/postgresql/pg_hba.conf:ro",
        ]
        entry["volumes"] = .texts(mounts)
        let check: [String: String] = ["test": "pg_isready -q -h 127.0.0.1", "interval": "2s", "start_period": "10m"]
        entry["healthcheck"] = .texts(check)
        entry.set(["healthcheck", "retries"], to: .number("30"))
        entry["stop_grace_period"] = .text("5m")
        return entry
    }
}
