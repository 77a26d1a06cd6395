import Estate
package import Planning
import Systems

extension AllSystems {
    /// Returns every package that Trivet may install on a Debian release, found by computing the desired state of a
    /// sample estate.
    package static func packages(for release: String, on processor: Processor) -> [String] {
        let hosts = (1...3).map { number in
            Host(name: "h\(number)", ssh: .local, address: "10.0.0.\(number)", disks: ["/dev/vdb"])
        }
        let facts = hosts.map { host in
            var facts = Facts(hostname: host.name, release: release, architecture: processor.rawValue)
            facts.kernelHasAppArmor = true
            return (host.name, facts)
        }
        let design = Design(
            estate: Estate(
                name: "all",
                hosts: hosts,
                database: DatabaseSpec(engine: .galera),
                edge: EdgeSpec(acme: ACMESpec()),
                monitoring: MonitoringSpec.standard,
                backup: BackupSpec(target: .directory("/mnt"))
            ),
            facts: Dictionary(uniqueKeysWithValues: facts),
            stacks: [],
            certificates: Certificates(identity: "", authority: "", hosts: [:], uploads: "", watch: Secret(""))
        )
        let wanted = blueprint(design).stages.flatMap { stage -> [Item] in
            if case .hosts(let all) = stage { all.values.flatMap(\.self) } else { [] }
        }
        let packages = wanted.flatMap { item -> [String] in
            if case .packages(let packages) = item.resource { packages.packages } else { [] }
        }
        return Set(packages).sorted()
    }
}
