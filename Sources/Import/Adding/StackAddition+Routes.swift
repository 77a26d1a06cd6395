import Escaping
import Estate

/// Detects the web services of a new stack and prompts for their host names.
extension StackAddition {
    private static let defaultPort = 80

    func takeGivenRoutes() {
        var names: [String] = []
        for route in answers.routes {
            guard let key = routeKey(route.bytes(before: "=")) else { continue }
            guard let target = route.bytes(after: "=") else {
                names.append(key.description)
                continue
            }
            let words = target.splitBytes(at: ":")
            guard words.count == 2, let port = Names.port(words[1]) else {
                fault("`\(route)` is not a valid route", "use `--route blog.example.org=web:80`")
                continue
            }
            if spec.routes.contains(where: { $0.key == key }) {
                fault("the route `\(key)` is given twice", "remove one, or give it another name or path")
            }
            spec.routes.append(Route(hostName: key.name, path: key.path, service: words[0], port: port))
        }
        answers.routes = names.unique
    }

    /// Parses a route that the operator has typed, and records an error if it is invalid.
    func routeKey(_ text: String) -> RouteKey? {
        if let key = RouteKey(parsing: text) { return key }
        fault(
            "`\(text)` is not a valid route",
            "use a host name with an optional path, such as `blog.example.org` or `example.org/blog`"
        )
        return nil
    }

    /// Adds a route for a site, taking the host name from `--route` or a prompt. Returns the host name, or nil if none
    /// was chosen.
    @discardableResult
    func name(_ site: ForeignRoute) -> String? {
        guard catalogueFaults.spend(1, of: .additions, at: nil) else { return nil }
        let existing = spec.routes.first { site.hasTarget(of: $0) }
        if let existing, site.hostName == nil { return existing.hostName }
        let warning = site.caution.map { "Careful: \($0). " } ?? ""
        let question = "\(warning)Host name for \(site.target) (Enter for \(site.hostName ?? "none")):"
        let answer: String =
            answers.routes.isEmpty
            ? answers.ask(Question(text: question)).filter { !$0.isWhitespace } : answers.routes.removeFirst()
        let text: String? = answer.isEmpty ? site.hostName : answer
        var chosen: RouteKey? = text.flatMap { routeKey($0) }
        if chosen?.path == "" { chosen?.path = site.path }
        guard let key = chosen, !spec.routes.contains(where: { $0.key == key }) else {
            reportMissingRoute(site)
            return nil
        }
        addRoute(site, at: key)
        return key.name
    }

    func reportMissingRoute(_ site: ForeignRoute) {
        if let caution = site.caution { remarks.append("\(site.target): \(caution)") }
        let line = site.options.line(key: (site.hostName ?? "NAME") + site.path, target: site.target)
        remarks.append("\(site.target) has no route: add `routes: { \(line) }` to give it one")
    }

    /// Adds a route. If the key has one already, that route keeps its target and gains the site's guards.
    func addRoute(_ site: ForeignRoute, at key: RouteKey) {
        guard catalogueFaults.check(spec.routes.count + 1, against: .additions, at: nil) else { return }
        var notes = site.notes
        if let caution = site.caution { notes.append(caution) }
        if let index = spec.routes.firstIndex(where: { $0.key == key }) {
            spec.routes[index].options.addGuards(of: site.options)
        } else {
            let port = site.port ?? Self.defaultPort
            spec.routes.append(
                Route(hostName: key.name, path: key.path, service: site.service, port: port, options: site.options)
            )
            if site.options.isGuarded, !key.path.isEmpty {
                notes.append("the guard covers this path and those below it, but not \(key.path).php or the like")
            }
        }
        for note in notes where !remarks.contains("\(key): \(note)") { remarks.append("\(key): \(note)") }
    }

    /// Returns the value for a variable that holds a site's host name. The default is the stack's first route.
    func hostName(_ own: String? = nil) -> String {
        if let name = own ?? spec.routes.first?.hostName ?? answers.routes.first?.bytes(before: "/") { return name }
        fault(
            "the application must know its host name, but the stack has no route",
            "add `--route NAME`, such as `--route \(spec.name).example.org`"
        )
        return "example.org"
    }

    func findRoutes(_ services: [ServiceConversion], upstreams: [ForeignRoute] = []) {
        let served = Set(services.filter { !$0.usedNetworks.contains("host") }.map(\.name))
        let sites = declaredSites.filter { served.contains($0.service) && $0.options.redirect == nil }
        if sites.isEmpty, spec.routes.isEmpty { routeLikelySite(among: services, upstreams: upstreams) }
        routeDeclaredSites(sites, among: services)
        for name in answers.routes { addAlias(RouteKey(name)) }
        routeMastodonStreaming(among: services)
    }

    /// Gives a further name from `--route` the routes of the first name.
    private func addAlias(_ key: RouteKey) {
        guard let first = spec.routes.first else {
            return remarks.append("no port is known for \(key): add `routes: { \(key): SERVICE:PORT }`")
        }
        guard key.path.isEmpty, first.path.isEmpty || translatedKeys.contains(first.key) else {
            return addRoute(ForeignRoute(service: first.service, port: first.port), at: key)
        }
        for route in spec.routes where route.hostName == first.hostName {
            var site = ForeignRoute(service: route.service, port: route.port)
            site.path = route.path
            site.options = route.options
            if translatedKeys.contains(route.key) {
                addTranslation(of: site, on: key.name)
            } else {
                addRoute(site, at: RouteKey(name: key.name, path: route.path))
            }
        }
    }

    /// Adds the path for live updates, which Mastodon's Compose file leaves to the operator's own proxy.
    private func routeMastodonStreaming(among services: [ServiceConversion]) {
        guard let streaming = services.first(where: \.isMastodonStreaming),
            !spec.routes.contains(where: { $0.service == streaming.name })
        else { return }
        let site = ForeignRoute(service: streaming.name, port: streaming.likelyPort ?? 4000)
        let fronts = Set(services.filter { $0.image.containsBytes("mastodon") }.map(\.name))
        for route in spec.routes where route.path.isEmpty && fronts.contains(route.service) {
            addRoute(site, at: RouteKey(name: route.hostName, path: "/api/v1/streaming"))
        }
    }
}
