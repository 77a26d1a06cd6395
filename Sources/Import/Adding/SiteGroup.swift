import Estate

/// The declared sites that share a host name, and so keep sharing the name that the operator chooses.
struct SiteGroup {
    /// The site with the shortest path, which usually serves the pages.
    let main: ForeignRoute
    private(set) var sites: [ForeignRoute]

    static func groups(of declared: [ForeignRoute]) -> [SiteGroup] {
        // Of two sites with one path, the one without unknown conditions decides the target.
        let understood: [ForeignRoute] = declared.filter { $0.caution == nil }
        let doubtful: [ForeignRoute] = declared.filter { $0.caution != nil }
        let ordered: [ForeignRoute] = (understood + doubtful).sorted { $0.path.utf8.count < $1.path.utf8.count }
        var groups: [SiteGroup] = []
        for site in ordered {
            let matching: [Int] = groups.indices.filter { groups[$0].sharesName(with: site) }
            for index in matching { groups[index].sites.append(site) }
            if matching.isEmpty { groups.append(SiteGroup(main: site, sites: [site])) }
        }
        // A rule without a literal host name may match any name, so its guards apply to each name of its service.
        for site in ordered where site.hostName == nil && site.options.isGuarded {
            for index in groups.indices where groups[index].sites.contains(where: { $0.service == site.service }) {
                if !groups[index].sites.contains(site) { groups[index].sites.append(site) }
            }
        }
        return groups
    }

    private func sharesName(with site: ForeignRoute) -> Bool {
        guard main.hostName == site.hostName else { return false }
        return site.hostName != nil || site.path != main.path || site.target == main.target
    }
}
