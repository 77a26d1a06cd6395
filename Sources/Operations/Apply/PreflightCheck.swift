import Estate
import Planning
import Platform
import Systems

/// Inspects each host on which the plan installs something new, and reports the conflicts that ``Preflight`` finds.
enum PreflightCheck {
    static func obstacles(to plan: Plan, _ blueprint: Blueprint, in design: Design, _ hosts: any HostAccess) async
        -> [Failure]
    {
        let found = await hosts.each { name -> [Failure] in
            let items = blueprint.items(on: name)
            guard let host = design.estate.host(named: name),
                let preflight = Preflight(host, plan: plan, items: items, design: design), preflight.isNeeded
            else { return [] }
            let packages = preflight.packages
            // Ignore a failed APT dry run: it fails on a host without APT, which the server inventory check reports
            // anyway.
            async let simulation = packages.isEmpty ? nil : try? hosts.run(Apt.simulate(packages), on: name)
            let listing = try await hosts.run(ServerInventory.command, on: name)
            return preflight.obstacles(ServerInventory(listing, simulation: await simulation))
        }
        return design.estate.hosts.flatMap { found.byHost[$0.name] ?? [] } + found.failures
    }
}
