import Estate

/// Detects the web services of a new stack and prompts for their host names.
extension StackAddition {
    private static let defaultPort = 80

    func takeGivenRoutes() {
        for route in answers.routes where route.contains("=") {
            let words = route.split { $0 == "=" || $0 == ":" }.map(String.init)
            guard words.count == 3, let port = Names.port(words[2]) else {
                fault("`\(route)` is not a valid route", "use `--route blog.example.org=web:80`")
                continue
            }
            spec.routes.append(Route(hostName: words[0].lowercased(), service: words[1], port: port))
        }
        answers.routes.removeAll { $0.contains("=") }
    }

    /// Adds a route for a site, taking the host name from `--route` or a prompt. Returns the host name, or nil if none
    /// was chosen.
    @discardableResult
    func name(_ site: ForeignRoute) -> String? {
        guard catalogueFaults.spend(1, of: .additions, at: nil) else { return nil }
        let existing = spec.routes.first { route in
            route.service == site.service && route.port == (site.port ?? route.port)
        }
        if let existing, site.hostName == nil { return existing.hostName }
        let port = site.port ?? Self.defaultPort
        let target = "\(site.service):\(port)"
        // Suggest no default host name for a site that its original proxy restricts, so that pressing Enter cannot make
        // the site public.
        let usual = site.caution == nil ? site.hostName : nil
        let warning = site.caution.map { "Careful: \($0). " } ?? ""
        let question = "\(warning)Host name for \(target) (Enter for \(usual ?? "none")):"
        let answer =
            answers.routes.isEmpty
            ? answers.ask(Question(text: question)).filter { !$0.isWhitespace } : answers.routes.removeFirst()
        let name = answer.isEmpty ? usual : answer.lowercased()
        if let caution = site.caution { remarks.append("\(target): \(caution)") }
        guard let name, !spec.routes.contains(where: { $0.hostName == name }) else {
            remarks.append(
                "\(target) has no route: add `routes: { \(site.hostName ?? "NAME"): \(target) }` to give it one"
            )
            return nil
        }
        spec.routes.append(Route(hostName: name, service: site.service, port: port))
        return name
    }

    /// Returns the value for a variable that holds a site's host name. The default is the stack's first route.
    func hostName(_ own: String? = nil) -> String {
        if let name = own ?? spec.routes.first?.hostName ?? answers.routes.first { return name }
        fault(
            "the application must know its host name, but the stack has no route",
            "add `--route NAME`, such as `--route \(spec.name).example.org`"
        )
        return "example.org"
    }

    func findRoutes(_ services: [ServiceConversion], upstreams: [ForeignRoute] = []) {
        let served = services.filter { !$0.usedNetworks.contains("host") }
        let sites = served.flatMap(\.foreignRoutes).filter { site in
            !spec.routes.contains { $0.service == site.service }
        }
        if sites.isEmpty, spec.routes.isEmpty { routeLikelySite(among: services, upstreams: upstreams) }
        routeDeclaredSites(sites, among: services)
        for name in answers.routes {
            guard let first = spec.routes.first else {
                remarks.append("no port is known for \(name): add `routes: { \(name): SERVICE:PORT }`")
                continue
            }
            spec.routes.append(Route(hostName: name.lowercased(), service: first.service, port: first.port))
        }
    }
}
