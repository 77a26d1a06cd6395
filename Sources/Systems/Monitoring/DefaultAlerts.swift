import Escaping
import Estate
import FoundationEssentials

/// What every watched estate is told of, in Prometheus' own words: the files in `Rules`, where `SHARE` stands for a limit. Labels: `severity` (critical: with a sound, warning: silent) and `follows: host`
/// (a host that is down causes it too, so the host alone is told of). Annotations: what is wrong in a line, and the command to type.
enum DefaultAlerts {
    /// - Returns: the file of rules, without the alerts that are off and with the estate's own limits.
    static func render(_ spec: MonitoringSpec, database: DatabaseEngine?) -> String {
        // One MariaDB has a part of Galera's numbers too, and they say that it is in no cluster.
        let databases =
            database == .mariadb ? PackageResources.mariadb_alerts_yml : PackageResources.galera_alerts_yml
        let rules = (blocks(PackageResources.alerts_yml) + blocks(databases)).compactMap { block -> String? in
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

    /// The alerts of a file of rules, each from its name on.
    private static func blocks(_ file: [UInt8]) -> [String] {
        String(decoding: file.dropLast(), as: UTF8.self).components(separatedBy: "\n\(beginning)").dropFirst().map(
            \.self
        )
    }

    /// Each page has its own time.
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
                    summary: "the certificate of {{ $labels.target }} ends in {{ $value | humanizeDuration }}"
                    next: "trivet routes"
                """#
        }
    }

    /// Always fires: when it stops coming, monitoring is down.
    private static let watchdog = """
        - alert: Watchdog
          expr: vector(1)
          labels: { severity: none }
          annotations: { summary: "monitoring works", next: "trivet alerts" }
        """
}
