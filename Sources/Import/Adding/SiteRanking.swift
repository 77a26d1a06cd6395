import Estate

/// Orders the ports of a stack by how likely each is to serve the application's pages.
struct SiteRanking {
    private struct Candidate {
        var site: ForeignRoute
        var score: Int
    }

    /// The well-known ports of protocols other than plain HTTP, which is all that the edge speaks to a container.
    private static let nonHTTPPorts: Set<Int> = [
        21, 22, 25, 53, 67, 110, 123, 143, 161, 162, 389, 443, 445, 465, 514, 587, 636, 853, 993, 995, 1025, 1433, 1883,
        1935, 2222, 3306, 3478, 5432, 5672, 6379, 6881, 8443, 8883, 9443, 11211, 22000, 27017, 51413,
    ]
    private static let commonPorts: Set<Int> = [3000, 5000, 8000, 8080, 9000]
    /// The ports of official images, whose Compose files often name none.
    private static let imagePorts: [String: Int] = [
        "nginx": 80, "httpd": 80, "wordpress": 80, "mediawiki": 80, "nextcloud": 80, "ghost": 2368,
        "mattermost-team-edition": 8065, "mattermost-enterprise-edition": 8065,
    ]
    private static let frontWords: Set<String> = ["web", "www", "webserver", "frontend", "ui", "webui", "proxy"]

    private let candidates: [Candidate]
    private let hasApplication: Bool

    /// Ranks sites. One that the Compose file already calls `hostName` comes first.
    init(_ sites: [ForeignRoute], among services: [ServiceConversion], hostName: String? = nil) {
        let listening = Set(sites.map(\.service))
        let fronts = services.filter { listening.contains($0.name) && !$0.isSupporting }
        let needed = Set(fronts.flatMap(\.needs).map(\.service))
        var scores: [String: Int] = [:]
        for service in services { scores[service.name] = Self.score(service, isNeeded: needed.contains(service.name)) }
        let scored = sites.map { site -> Candidate in
            var score: Int = scores[site.service] ?? 0
            if site.port == 80 { score += 2 }
            if Self.commonPorts.contains(site.port ?? 0) { score += 1 }
            if hostName != nil, site.hostName == hostName { score += 100 }
            return Candidate(site: site, score: score)
        }
        candidates = scored.sorted { $0.score > $1.score }
        hasApplication = services.contains { !$0.isSupporting }
    }

    /// All sites, the most likely first.
    var sites: [ForeignRoute] { candidates.map(\.site) }

    /// The most likely site, or nil if the operator has to choose. Port numbers decide only within one service.
    var clearChoice: ForeignRoute? {
        guard let best = candidates.first, best.score >= 0 || !hasApplication else { return nil }
        for other in candidates where other.site.target != best.site.target {
            let lead = other.site.service == best.site.service ? 1 : 3
            if best.score - other.score < lead { return nil }
        }
        return best.site
    }

    /// Returns the ports of a service that may speak HTTP.
    static func possibleSites(of service: ServiceConversion) -> [ForeignRoute] {
        guard !service.usedNetworks.contains("host"), !service.isJob, !service.isMastodonStreaming else { return [] }
        var ports: [Int] = service.declaredTCPPorts.filter { !nonHTTPPorts.contains($0) }
        if service.speaksFastCGI { ports.removeAll { $0 == 9000 } }
        return ports.prefix(10).map { ForeignRoute(service: service.name, port: $0) }
    }

    static func defaultSite(of service: ServiceConversion) -> ForeignRoute? {
        guard service.declaredTCPPorts.isEmpty, !service.usedNetworks.contains("host"), !service.speaksFastCGI,
            !service.isSupporting, let port = imagePorts[service.programName]
        else { return nil }
        return ForeignRoute(service: service.name, port: port)
    }

    /// Scores a service. The dependency of another web service is usually its back end.
    private static func score(_ service: ServiceConversion, isNeeded: Bool) -> Int {
        guard !service.isSupporting else { return -10 }
        var score = isNeeded ? 0 : 4
        if service.isWebServer { score += 4 }
        if !service.roleWords.isDisjoint(with: frontWords) { score += 5 }
        if service.roleWords.isDisjoint(with: ["api", "backend", "admin", "docs"]) { score += 5 }
        return score
    }
}

extension ForeignRoute {
    /// The site as `SERVICE:PORT`.
    var target: String { "\(service):\(port ?? 80)" }
}
