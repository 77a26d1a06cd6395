import Escaping
import Estate
import Import

/// Divides an old server into applications, each of which becomes one stack.
extension Application {
    private static let maximumNameLength = 20

    /// - Parameter movedNames: the stacks that have left this server, and whose names no other application may get.
    static func all(of old: OldServer, in estate: Estate, login: String, movedNames: [String]) -> [Application] {
        var taken = Set(estate.stacks.filter { $0.from != login }.map(\.name))
        taken.formUnion(movedNames)
        func claimName(_ wanted: String) -> String {
            var name = Paths.slug(String(wanted.lowercased().prefix(maximumNameLength)))
            while !taken.insert(name).inserted { name += "-old" }
            return name
        }
        let running = OldService.all(of: old)
        let setups: [ProxySetup] = running.map { proxySetup(of: $0, on: old) }
        let labelRules = LabelRules(
            guardsAllSites: setups.contains { LabelProxy.mayGuardAllSites($0) },
            requiresEnableLabel: setups.contains { TraefikSettings.requiresEnableLabel($0) }
        )
        let groups = Dictionary(grouping: running, by: \.group).sorted { $0.key < $1.key }
        var all = groups.map { group, services in
            Application(claimName(group), services: services, of: old, in: estate, labelRules: labelRules)
        }
        let sites = OldSite.all(of: old)
        let served = sites.filter { $0.ports.isEmpty && $0.root != nil }
        all += joiningSharedSites(served, names: served.map { claimName($0.label) }, of: old, in: estate)
        assignCronJobs(of: old, to: &all)
        for index in all.indices { all[index].compareTimeZones(of: old, and: estate) }
        let claimed = Set(all.flatMap(\.siteNames))
        return all
            + sites.filter { !claimed.contains($0.names[0]) }.map {
                Application(claimName($0.label), proxiedBy: $0, of: old)
            }
    }

    /// Returns a directory or database that both applications use.
    func dataShared(with other: Application) -> String? {
        let path = plan.folders.map(\.path).first { path in
            other.plan.folders.contains { Paths.isWithin($0.path, path) || Paths.isWithin(path, $0.path) }
        }
        return path ?? logins.map(\.database).first(where: other.logins.map(\.database).contains)
    }

    /// Returns an application for each site, and a common one for the sites of one web server that share data.
    private static func joiningSharedSites(_ sites: [OldSite], names: [String], of old: OldServer, in estate: Estate)
        -> [Application]
    {
        let single = zip(names, sites).map { Application($0, sites: [$1], of: old, in: estate) }
        var groups: [[Int]] = []
        for index in sites.indices {
            let partners = groups.filter { group in
                group.contains {
                    sites[$0].server == sites[index].server && single[$0].dataShared(with: single[index]) != nil
                }
            }
            groups = groups.filter { !partners.contains($0) } + [(partners.joined() + [index]).sorted()]
        }
        return groups.sorted { $0[0] < $1[0] }.map { group in
            guard group.count > 1 else { return single[group[0]] }
            return Application(names[group[0]], sites: group.map { sites[$0] }, of: old, in: estate)
        }
    }

    /// Describes a site whose program runs outside both the web server and Docker, so that Trivet has no image for it.
    private init(_ name: String, proxiedBy site: OldSite, of old: OldServer) {
        self.init(name)
        origin = "the site \(site.names[0]) of \(site.server)"
        siteNames = [site.names[0]]
        spec.routes = site.names.map { Route(hostName: $0, service: "web", port: 80) }
        plan.web = [site.server]
        guard !site.ports.isEmpty else {
            obstacles.append(
                "it has no document root and no local port, as with mod_wsgi or a socket. Run its program with Docker "
                    + "on the old server, let \(site.server) proxy to its port on 127.0.0.1, and adopt again"
            )
            return
        }
        let listeners = old.lines("host", "ports").filter { line in site.ports.contains { line.hasByteSuffix(" \($0)") }
        }
        let program = listeners.first?.replacingBytes(" ", with: " at port ") ?? "another program"
        obstacles.append(
            "\(site.server) passes its requests to \(program), which does not run in a container. "
                + "Run that program with Docker on the old server, publish its port on 127.0.0.1, and adopt again"
        )
    }

    private static func proxySetup(of proxy: OldService, on old: OldServer) -> ProxySetup {
        var setup = ProxySetup(image: proxy.image, entrypoint: proxy.keys["entrypoint"], command: proxy.keys["command"])
        setup.isBuilt = proxy.localImage != nil
        setup.variables = proxy.environment
        // The inventory does not include the files in a mounted directory.
        for mount in proxy.mounts { setup.mount(old.files[mount.path].map { .file($0) } ?? .unknown, at: mount.target) }
        return setup
    }
}
