import Escaping
import Estate
import Planning

/// Loads the time zones of the database users into MariaDB, which knows no zone by name until then.
///
/// Each member loads its own copy without replication, because the tables are not InnoDB. It does so whenever the
/// server starts, which covers a member that was down during `trivet apply`.
enum DatabaseTimeZones {
    private static let scriptPath = "\(DatabaseNames.directory)/time-zones.sh"
    private static let unitName = "trivet-database-zones.service"

    static func resources(for spec: DatabaseSpec, timeoutFactor: Int) -> [Resource] {
        guard !spec.namedTimeZones.isEmpty else { return [] }
        let client = DatabaseCommands.client(within: 60, factor: timeoutFactor)
        let unitPath = "/etc/systemd/system/\(unitName)"
        let dropIn = "[Service]\nExecStartPost=-+/bin/sh \(scriptPath)\n"
        return [
            .file(File(scriptPath, SealedText(script(loading: spec.namedTimeZones, client: client)))),
            .file(File("/etc/systemd/system/mariadb.service.d/trivet-zones.conf", SealedText(dropIn))),
            .file(File(unitPath, SealedText(unit))),
            .unit(Unit(unitName, watches: [unitPath, scriptPath])),
        ]
    }

    /// Returns a script that replaces the zones under one lock, so that no session sees a zone without its rules.
    static func script(loading zones: [String], client: String) -> String {
        """
        # Written by trivet apply.
        set -eu
        for zone in \(zones.map(Quote.shell).joined(separator: " ")); do
            rules=$(mariadb-tzinfo-to-sql "/usr/share/zoneinfo/$zone" "$zone")
            \(client) mysql << END
        SET wsrep_on = OFF; SET sql_log_bin = 0;
        LOCK TABLES time_zone WRITE, time_zone_name WRITE, time_zone_transition WRITE, time_zone_transition_type WRITE;
        SET @previous = (SELECT time_zone_id FROM time_zone_name WHERE name = '$zone');
        DELETE FROM time_zone_name WHERE time_zone_id = @previous;
        DELETE FROM time_zone_transition WHERE time_zone_id = @previous;
        DELETE FROM time_zone_transition_type WHERE time_zone_id = @previous;
        DELETE FROM time_zone WHERE time_zone_id = @previous;
        $(printf '%s\\n' "$rules" | grep -E '^(INSERT INTO time_zone|SET @time_zone_id|[ ,][(]@time_zone_id|;$)')
        UNLOCK TABLES;
        END
        done

        """
    }

    private static let unit = """
        [Unit]
        Description=Load time zones into MariaDB
        After=mariadb.service

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/bin/sh -c '! systemctl -q is-active mariadb || sh \(scriptPath)'

        [Install]
        WantedBy=multi-user.target

        """
}
