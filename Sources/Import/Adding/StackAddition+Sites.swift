import Escaping
import Estate

/// Decides which service of a new stack receives the visitors.
extension StackAddition {
    /// Gives the host names from `--route` to the service that serves the pages. Without such names, asks for some.
    func routeLikelySite(among services: [ServiceConversion], upstreams: [ForeignRoute]) {
        let hidden = entrances(among: services)
        let reachable = services.filter { hidden[$0.name] == nil }
        let guesses: [ForeignRoute] = reachable.flatMap { service -> [ForeignRoute] in
            service.isWebServer ? service.publicSites : SiteRanking.possibleSites(of: service)
        }
        var sites = upstreams.isEmpty ? guesses : upstreams
        for service in services where !service.isSupporting {
            guard let entrance = hidden[service.name] else { continue }
            remarks.append("\(service.name) gets no route of its own, because it is behind \(entrance.name)")
        }
        guard !answers.routes.isEmpty else {
            for site in SiteRanking(sites, among: services).sites
            where !spec.routes.contains(where: { $0.service == site.service }) {
                name(site)
            }
            return
        }
        let hasApplicationPort = services.contains { !$0.isSupporting && !SiteRanking.possibleSites(of: $0).isEmpty }
        if upstreams.isEmpty, !hasApplicationPort { sites += reachable.compactMap(SiteRanking.defaultSite) }
        guard let chosen = chooseSite(SiteRanking(sites, among: services)) else { return }
        name(chosen)
        for site in sites where site.service != chosen.service {
            remarks.append("\(site.target) has no route: add `routes: { NAME: \(site.target) }` to give it one")
        }
    }

    /// Returns the site for the names from `--route`, and asks if it is unclear. Without an answer, the names are
    /// reported and get no route.
    func chooseSite(_ ranking: SiteRanking) -> ForeignRoute? {
        if let site = ranking.clearChoice { return site }
        let hostName = answers.routes.first ?? ""
        let targets = ranking.sites.map(\.target).unique.prefix(10).joined(separator: ", ")
        let candidates = targets.isEmpty ? "The Compose file names no HTTP port." : "Candidates: \(targets)."
        let question = Question(text: "Which SERVICE:PORT serves \(hostName)? \(candidates) (Enter for none):")
        for _ in 1...3 {
            let answer: String = answers.ask(question).filter { !$0.isWhitespace }
            if answer.isEmpty { break }
            if let site = ranking.sites.first(where: { $0.target == answer || $0.service == answer }) { return site }
            if let port = answer.bytes(after: ":").flatMap(Names.port) {
                return ForeignRoute(service: answer.bytes(before: ":"), port: port)
            }
        }
        for given in answers.routes {
            decisions.append(
                "\(given) has no route, because it is unclear which service serves the pages. \(candidates) "
                    + "Set `routes: { \(given): SERVICE:PORT }` for \(spec.name) in the estate file, "
                    + "or pass `--route \(given)=SERVICE:PORT` when you add a stack."
            )
        }
        answers.routes = []
        return nil
    }

    /// Leaves the stack unpublished, because a Compose file does not show whether the application has an installer. Only
    /// the operator's own images without data are known to have none.
    func withholdFromStrangers(_ services: [ServiceConversion]) {
        let isExposed = spec.routes.contains { route in
            let isGuarded = spec.routes.contains { $0.options.isGuarded && $0.key.covers(route.key) }
            return !isGuarded && !estate.restricts(route.hostName)
        }
        let mayGetRoute = spec.routes.isEmpty && services.contains { !SiteRanking.possibleSites(of: $0).isEmpty }
        let isOwn = services.allSatisfy { estate.owns(image: $0.image) && $0.mounts.isEmpty }
        guard isExposed || mayGetRoute, !isOwn else { return }
        spec.isPublished = false
        guard isExposed, estate.isPublic else { return }
        remarks.append("it is closed to strangers until you publish it: `trivet apply` prints a link that lets you in")
    }
}
