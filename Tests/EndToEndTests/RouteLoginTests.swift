import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Routing {
    @Test func `a guest opens two domains with one login, also after its host loses power`() async throws {
        let lab = try await Labs.shared.weather()
        let sites = GuardedSites(lab: lab, root: try await lab.publicRoot())
        try await lab.restoring {
            try await sites.deploy()
            try await sites.expectStrangersToBeRefused()
            try await sites.browseAsGuest()
        }
        try await lab.trivet("console", "--remove", "visitor").expect(0)
    }

    @Test func `a deployment that rolls back keeps the login that was added with it`() async throws {
        let lab = try await Labs.shared.weather()
        let root = try await lab.publicRoot()
        let site = "https://almanac.weather.example"
        try await lab.waitForStatus(200, of: "\(site)/", root: root)
        try await lab.restoring {
            let guarded = "almanac.weather.example: { to: app:80, login: [admin], open: [/healthz] }"
            try lab.edit("trivet.yaml", "almanac.weather.example: app:80", guarded)
            try lab.edit("stacks/almanac.yaml", "/almanac:${TAG:-1}", "/almanac:${TAG:-99}")
            let result = try await lab.trivet("deploy", "almanac", "--yes", "--timeout", "90").expect(1)
            result.says("almanac.weather.example: login [admin]", "almanac_app failed to start")
            let inspect = "docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' almanac_app"
            try await eventually("the service has its previous image", within: .seconds(60)) {
                try await lab.on("kestrel", inspect).output.contains("almanac:1")
            } orSaying: {
                result.words
            }
            try await lab.waitForStatus(200, of: "\(site)/healthz", root: root)
            for host in lab.hosts {
                let visit = try await lab.visit("\(site)/", at: host.outside, root: root)
                #expect(visit.code == 401, "\(host.host): \(visit)")
            }
        }
        try await lab.waitForStatus(200, of: "\(site)/", root: root)
    }
}

/// An application that shows its visitor's identity, behind a login on two unrelated domains.
private struct GuardedSites {
    let lab: TestLab
    let root: String

    private static let names = ["photos.example", "minutes.example"]
    private static let loginHost = "osprey"
    private static let page = """
        <?php
        header('Content-Type: text/plain');
        header('Cache-Control: no-store');
        echo 'user=', $_SERVER['HTTP_REMOTE_USER'] ?? '', ' cookies=', count($_COOKIE);

        """
    private static let compose = """
        services:
          app:
            image: registry.internal:5000/weather/almanac:1
            configs: [{ source: page, target: /srv/app/index.php }]
            deploy:
              placement: { constraints: ["node.hostname != \(loginHost)"] }
        configs:
          page: { file: ./identity.php }

        """
    private static let stack = """
          identity:
            compose: stacks/identity.yaml
            routes:
              photos.example: { to: app:80, login: [visitor] }
              minutes.example: { to: app:80, login: [visitor] }

        """

    func deploy() async throws {
        try lab.write("stacks/identity.php", Self.page)
        try lab.write("stacks/identity.yaml", Self.compose)
        try lab.edit("trivet.yaml", "\nstacks:\n", "\nstacks:\n" + Self.stack)
        let result = try await lab.trivet("apply", "--yes")
        try #require(result.succeeded, "\(result.words)")
        try await lab.waitForStatus(401, of: "https://console.weather.example/", root: root)
        try await lab.waitForStatus(401, of: "https://blog.weather.example/wp-admin/install.php", root: root)
        for name in Self.names { try await lab.waitForStatus(401, of: "https://\(name)/", root: root) }
    }

    func expectStrangersToBeRefused() async throws {
        for host in lab.hosts {
            let claim = ["-H", "Remote-User: visitor"]
            let visit = try await lab.visit("https://photos.example/", at: host.outside, root: root, claim)
            #expect(visit.code == 401, "\(host.host): \(visit)")
            #expect(visit.body.contains("This site requires a login"), "\(host.host): \(visit)")
        }
    }

    func browseAsGuest() async throws {
        let invitation = try await lab.trivet("console", "--add", "visitor", "--guest").expect(0)
        let link = invitation.lines.first { $0.hasPrefix("https://") }
        var addresses: [String] = [try lab.host(Self.loginHost).outside]
        for host in lab.hosts where host.host != Self.loginHost { addresses.append(host.outside) }
        var words: [String] = ["guest", try #require(link), addresses.joined(separator: ",")]
        words += [UnderTest.binary, "lab", "kill", "--name", lab.name, Self.loginHost]
        try await EndToEnd.Operating.browser(words)
    }
}
