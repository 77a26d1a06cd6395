import Escaping
import Estate
import FoundationEssentials

/// Renders the built-in Prometheus alerting rules from the files in `Rules`, in which `SHARE` is a placeholder for a
/// threshold.
///
/// The `severity` label is `critical` (with sound) or `warning` (silent). `follows: host` inhibits an alert while a
/// host is down. The annotations give a one-line summary and the next command to run.
enum DefaultAlerts {
    /// Returns the rules file with the estate's thresholds applied and disabled alerts removed.
    static func render(_ spec: MonitoringSpec, database: DatabaseEngine?, hasPostgres: Bool = false) -> String {
        // A standalone MariaDB needs separate rules, because it exports some Galera metrics that look like a lost
        // quorum.
        let databases =
            database == .mariadb ? PackageResources.mariadb_alerts_yml : PackageResources.galera_alerts_yml
        let postgres: [String] = hasPostgres ? blocks(PackageResources.postgres_alerts_yml) : []
        let rules = (blocks(PackageResources.alerts_yml) + blocks(databases) + postgres).compactMap {
            block -> String? in
            let name = String(block.prefix { !$0.isNewline })
            guard let alert = DefaultAlert(rawValue: name) else { return nil }
            var share = alert.share
            switch spec.tunings[name] {
            case .off: return nil
            case .above(let limit): share = limit
            case nil: break
            }
            return beginning + (share.map { block.replacingBytes("SHARE", with: "\($0)") } ?? block)
        }
        let own = (certificates(spec) + [watchdog]).joined(separator: "\n").split(separator: "\n").map { "  \($0)" }
        return (["groups:", "- name: trivet", "  rules:"] + rules + own).joined(separator: "\n") + "\n"
    }

    private static let beginning = "  - alert: "

    /// Splits a rules file into one block per alert, each starting with the alert's name.
    private static func blocks(_ file: [UInt8]) -> [String] {
        String(decoding: file.dropLast(), as: UTF8.self).components(separatedBy: "\n\(beginning)").dropFirst().map(
            \.self
        )
    }

    /// Renders one certificate expiry rule per watched HTTPS page, because each page has its own threshold.
    private static func certificates(_ spec: MonitoringSpec) -> [String] {
        guard spec.tunings[DefaultAlert.certificateExpires.rawValue] != .off else { return [] }
        return spec.watches.compactMap { watch in
            guard case .page(let page) = watch.check, page.address.hasPrefix("https:") else { return nil }
            return #"""
                - alert: CertificateExpires
                  expr: min by (instance, target) (last_over_time(probe_ssl_earliest_cert_expiry{instance=\#(Quote.prometheusLabel(watch.name))}[15m])) - time() < \#(page.certificate)
                  for: 10m
                  labels: { severity: warning }
                  annotations:
                    summary: "the certificate of {{ $labels.target }} expires in {{ $value | humanizeDuration }}"
                    next: "trivet routes"
                """#
        }
    }

    /// An alert that always fires, as a dead man's switch. If it stops arriving, monitoring is down.
    private static let watchdog = """
        - alert: Watchdog
          expr: vector(1)
          labels: { severity: none }
          annotations: { summary: "monitoring works", next: "trivet alerts" }
        """
}
